/** The dialog before a ticket is moved, granted or revoked. */
import { useContext, useEffect, useRef, useState } from 'preact/hooks';
import type { OperationDocument } from '../api/documents.ts';
import { ask, ticketPath, type Answer } from './ask.ts';
import { askPlan, isPrevented, PlanView, type Plan, type Wanted } from './plan.tsx';
import { Members, Place } from './ring-map.tsx';

interface ChangeProps {
  readonly wanted: Wanted;
  /** Sites that could take the ticket now. */
  readonly standbySites: readonly string[];
  readonly onClose: () => void;
}

const titles = { move: 'Move', grant: 'Grant', revoke: 'Revoke' };

export function Change({ wanted, standbySites, onClose }: ChangeProps) {
  const { change, ticket, holder } = wanted;
  const dialog = useRef<HTMLDialogElement>(null);
  const sites = useContext(Members)
    .filter(({ role }) => role === 'site')
    .map(({ address }) => address)
    .filter((address) => (change === 'revoke') === (address === holder));
  const [site, setSite] = useState(sites.find((one) => standbySites.includes(one)) ?? sites[0]);
  const plan = usePlan(wanted, site);
  const [typed, setTyped] = useState('');
  const [sent, setSent] = useState<Answer<null> | 'waiting' | null>(null);
  useEffect(() => dialog.current?.showModal(), []);
  const start = async (): Promise<void> => {
    setSent('waiting');
    const answer = await send(wanted, site);
    setSent(answer);
    if (answer.ok) onClose();
  };
  const isSure = change !== 'revoke' || typed === ticket;
  const isReady = plan?.ok === true && !isPrevented(plan.value) && isSure && sent !== 'waiting';
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby="change">
      <h2 id="change">
        {titles[change]} {ticket}
      </h2>
      {change !== 'revoke' && <Sites {...{ sites, standbySites, site, onChoice: setSite }} />}
      <PlanAnswer plan={plan} />
      {change === 'revoke' && (
        <label>
          No site runs {ticket} until somebody grants it again. Type its name to continue:
          <input
            value={typed}
            autocomplete="off"
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        </label>
      )}
      {sent !== null && sent !== 'waiting' && !sent.ok && (
        <p class="error" role="alert">
          {sent.message}
        </p>
      )}
      <footer>
        <button type="button" onClick={() => dialog.current?.close()}>
          Cancel
        </button>
        <button type="button" class="confirm" disabled={!isReady} onClick={() => void start()}>
          {sent === 'waiting' ? 'Request sent, waiting…' : `${titles[change]} now`}
        </button>
      </footer>
    </dialog>
  );
}

/** null: the sites have not answered yet. */
function usePlan(wanted: Wanted, site = ''): Answer<Plan> | null {
  const [plan, setPlan] = useState<Answer<Plan> | null>(null);
  useEffect(() => {
    let isCurrent = true;
    setPlan(null);
    void askPlan(wanted, site).then((answer) => {
      if (isCurrent) setPlan(answer);
    });
    return () => {
      isCurrent = false;
    };
  }, [site]);
  return plan;
}

/** A move goes on by itself, and its steps are shown with the ticket; the others are waited for. */
async function send({ change, ticket }: Wanted, site = ''): Promise<Answer<null>> {
  const body = { site, ...(change === 'move' ? { waitMs: 0 } : {}) };
  const answer = await ask<OperationDocument>(ticketPath(ticket, change), 'POST', body);
  if (!answer.ok) return answer;
  const { state, outcome, message } = answer.value;
  if (state === 'under-way' || outcome === 'succeeded') return { ok: true, value: null };
  return { ok: false, status: 409, message: message ?? `outcome: ${outcome ?? 'unknown'}` };
}

interface SitesProps {
  readonly sites: readonly string[];
  readonly standbySites: readonly string[];
  readonly site: string | undefined;
  readonly onChoice: (site: string) => void;
}

const Sites = ({ sites, standbySites, site, onChoice }: SitesProps) => (
  <fieldset>
    <legend>To</legend>
    {sites.map((one) => (
      <label key={one}>
        <input type="radio" name="site" checked={one === site} onChange={() => onChoice(one)} />{' '}
        <Place address={one} /> {standbySites.includes(one) ? 'ready' : 'not ready'}
      </label>
    ))}
  </fieldset>
);

const PlanAnswer = ({ plan }: { readonly plan: Answer<Plan> | null }) => (
  <div class="plan" aria-live="polite">
    {plan === null && <p>Querying the sites…</p>}
    {plan?.ok === false && <p class="error">{plan.message}</p>}
    {plan?.ok === true && <PlanView plan={plan.value} />}
  </div>
);
