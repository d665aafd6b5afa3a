/** The keeper's work at the primary: it carries out the steps of `standby-rules.ts` for each other site. */
import { alterSettings } from '../../core/host/postgres/replication-settings.ts';
import { sql } from '../../core/host/postgres/server.ts';
import type { CopiesDocument } from '../../core/ring/member/copies-document.ts';
import type { Keeper, Round } from './keeper-round.ts';
import {
  type StandbyFacts,
  type StandbyStep,
  nextStep,
  shownState,
  standbyName,
  waitingFor,
} from './standby-rules.ts';
import { lsnOf, timelineOf } from './timelines.ts';

/** After a promotion, commits wait this long for the standby of a site that is alive. Then a failed move can still return. */
const CONNECT_MS = 3000;

const STATE = `select pg_walfile_name(pg_current_wal_lsn()), pg_current_wal_flush_lsn(),
  current_setting('synchronous_commit'), current_setting('synchronous_standby_names');
select application_name, state, flush_lsn from pg_stat_replication order by backend_start;`;

interface Primary {
  readonly timeline: number;
  readonly lsn: bigint;
  /** The server's default makes a commit wait until a standby has it on disk. */
  readonly isCommitSafe: boolean;
  readonly awaited: string;
  /** By name. Of two connections with the same name, the newer one counts. */
  readonly senders: ReadonlyMap<string, { readonly state: string; readonly lsn: bigint | null }>;
}

function primaryOf(text: string): Primary {
  const [[file = '', lsn = '', commit = '', awaited = ''] = [], ...rows] = text
    .split('\n')
    .map((line) => line.split('|'));
  const senders = rows
    .filter(([name = '']) => /^geobooth_\w+$/.test(name))
    .map(
      ([name = '', state = '', flushed = '']) =>
        [name, { state, lsn: /^\w+\/\w+$/.test(flushed) ? lsnOf(flushed) : null }] as const,
    );
  const isCommitSafe = commit === 'on' || commit === 'remote_apply';
  return {
    timeline: timelineOf(file),
    lsn: lsnOf(lsn),
    isCommitSafe,
    awaited,
    senders: new Map(senders),
  };
}

interface Standby {
  /** The last position that it has confirmed. */
  lsn: bigint | null;
  /** From `position` on, commits wait for it; null: that is being measured. */
  measured: { position: bigint | null } | null;
}

/** Backends learn from the checkpointer that they have to wait, and it has read the setting when a new checkpoint ends. */
function measure({ resource }: Keeper, standby: Standby): void {
  if (standby.measured !== null) return;
  const measured: Standby['measured'] = { position: null };
  standby.measured = measured;
  sql(resource, 'checkpoint; select pg_current_wal_flush_lsn();', { timeoutMs: null }).then(
    (text) => (measured.position = lsnOf(text)),
    () => (standby.measured = null),
  );
}

async function store(
  { ring, say }: Keeper,
  step: StandbyStep,
  site: string,
  seen: CopiesDocument,
): Promise<void> {
  if (step !== 'mark' && step !== 'clear') return;
  const kind = step === 'mark' ? 'behind' : 'current';
  await ring.change({ kind, site }, seen);
  say(`a quorum has stored that ${site} is ${kind}`);
}

export function keepPrimary(keeper: Keeper): Round {
  const { resource, ring, say } = keeper;
  const sinceMs = performance.now();
  const standbys = new Map<string, Standby>();
  // pg_rewind reads the timeline of its source from the last checkpoint.
  sql(resource, 'checkpoint', { timeoutMs: null }).catch(() => undefined);

  const factsOf = (
    site: CopiesDocument['sites'][number],
    standby: Standby,
    primary: Primary,
  ): StandbyFacts => {
    const name = standbyName(site.address, primary.timeline);
    const sender = primary.senders.get(name);
    standby.lsn = sender?.lsn ?? standby.lsn;
    const position = standby.measured?.position ?? null;
    const isUsable = primary.isCommitSafe || resource.maxLagBytes !== null;
    return {
      isBehind: site.isBehind,
      isAwaited: primary.awaited.split(/\W+/).includes(name),
      isStreaming: isUsable && sender?.state === 'streaming' && sender.lsn !== null,
      isConnected: sender !== undefined,
      lagBytes: standby.lsn === null ? null : Math.max(0, Number(primary.lsn - standby.lsn)),
      isExpected: site.isAnswering && performance.now() - sinceMs < CONNECT_MS,
      hasEarlierCommits: position === null ? null : (sender?.lsn ?? 0n) >= position,
    };
  };

  return async () => {
    const [seen, primary] = await Promise.all([ring.read(), sql(resource, STATE).then(primaryOf)]);
    if (!seen.isGranted) return 'calm';
    if (!primary.isCommitSafe && resource.maxLagBytes === null)
      say('no site can be current, because synchronous_commit is neither on nor remote_apply');
    const awaited: string[] = [];
    const steps: StandbyStep[] = [];
    for (const site of seen.sites.filter(({ isSelf }) => !isSelf)) {
      const { address } = site;
      const standby = standbys.get(address) ?? { lsn: null, measured: null };
      standbys.set(address, standby);
      const facts = factsOf(site, standby, primary);
      const step = nextStep(facts, resource.maxLagBytes);
      steps.push(step);
      if (step === 'measure') measure(keeper, standby);
      else if (step !== 'watch') standby.measured = null;
      await store(keeper, step, address, seen);
      const isAwaited = step === 'await' || (facts.isAwaited && step !== 'mark');
      if (isAwaited && resource.maxLagBytes === null)
        awaited.push(standbyName(address, primary.timeline));
      await ring.report({ site: address, state: shownState(facts), lagBytes: facts.lagBytes });
    }
    // Every site that is left out has a confirmed mark, because a failed request has ended this round.
    const names = waitingFor(awaited);
    if (names !== primary.awaited)
      await alterSettings(resource, { synchronous_standby_names: names });
    return steps.every((step) => step === 'none') ? 'calm' : 'busy';
  };
}
