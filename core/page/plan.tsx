/** What a change would stop and start, as the daemon plans it. */
import type { ChangePlanDocument, MovePlanDocument } from '../api/move-documents.ts';
import { ask, ticketPath, type Answer } from './ask.ts';
import { Place } from './ring-map.tsx';
import { spanText } from '../base/span.ts';

export interface Wanted {
  readonly change: 'move' | 'grant' | 'revoke';
  readonly ticket: string;
  readonly holder: string | null;
}

export type Plan = MovePlanDocument | ChangePlanDocument;

export function askPlan({ change, ticket }: Wanted, site: string): Promise<Answer<Plan>> {
  const query = new URLSearchParams(change === 'move' ? { site } : { change, site });
  return ask(`${ticketPath(ticket, change === 'move' ? 'move' : 'plan')}?${query.toString()}`);
}

/** What a site says against a grant is only a warning. */
export const isPrevented = (plan: Plan): boolean => 'from' in plan && plan.obstacles.length > 0;

export function PlanView({ plan }: { readonly plan: Plan }) {
  return (
    <>
      <dl>{'from' in plan ? <MoveParts plan={plan} /> : <ChangePart plan={plan} />}</dl>
      {plan.obstacles.map(({ message }) => (
        <p class="error">{message}</p>
      ))}
      {[...plan.unknown, ...('from' in plan ? doubtsOf(plan) : [])].map((text) => (
        <p class="warning">{text}</p>
      ))}
      <p class="same">
        Equivalent command: <code>{plan.command}</code>
      </p>
    </>
  );
}

const MoveParts = ({ plan: { from, to, stops, starts, gapMs } }: { plan: MovePlanDocument }) => (
  <>
    <Part what="Stops" at={from} ids={stops} />
    <Part what="Starts" at={to} ids={starts} />
    <div>
      <dt>Downtime</dt>
      <dd>
        as long as the resources need to stop and to start
        {gapMs > 0 && `, plus ${spanText(gapMs)} (acquire-after)`}
      </dd>
    </div>
  </>
);

const ChangePart = ({ plan: { change, site, stops, starts } }: { plan: ChangePlanDocument }) =>
  change === 'revoke' ? (
    <Part what="Stops" at={site} ids={stops} />
  ) : (
    <Part what="Starts" at={site} ids={starts} />
  );

const doubtsOf = ({
  to,
  lacking,
  warnings = [],
  waits = [],
}: MovePlanDocument): readonly string[] => [
  ...waits.map((text) => `waits first, while the service keeps running: ${text}`),
  ...(lacking.length === 0 ? [] : [`not tied to the ticket at ${to}: ${lacking.join(', ')}`]),
  ...warnings,
];

interface PartProps {
  readonly what: string;
  readonly at: string;
  readonly ids: readonly string[];
}

const Part = ({ what, at, ids }: PartProps) => (
  <div>
    <dt>
      {what} at <Place address={at} />
    </dt>
    <dd>{ids.length === 0 ? 'no resources' : ids.join(', ')}</dd>
  </div>
);
