// The bench inside a host of the lab: a process of its own, which sees that host's network only.
// It is told what to measure in one argument and prints what it measured.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { parseTicketList } from '../../core/client/ticket-list.ts';
import type { Host } from '../lab/host.ts';
import { distDirectory } from '../support/machine.ts';
import { waitUntil } from '../support/wait-until.ts';
import { type HoldersPlan, playHolders } from './many-holders.ts';
import { timeOf } from './measure.ts';
import { openRingClient, type RingClient } from './ring-client.ts';

/** What can be measured from inside. Times are in milliseconds. */
export type ProbePlan =
  | HoldersPlan
  /** Grants tickets, `atOnce` at a time: `total`. Fails at the end if any was refused. */
  | {
      readonly kind: 'grant-all';
      readonly address: string;
      readonly tickets: readonly string[];
      readonly atOnce: number;
    }
  /** Grants and revokes one ticket again and again: `grant`, and `revoke` until the `other` member knows. */
  | {
      readonly kind: 'cycles';
      readonly address: string;
      readonly other: string;
      readonly ticket: string;
      readonly rounds: number;
    }
  /** `held`: how many tickets the member holds. */
  | { readonly kind: 'held'; readonly address: string }
  /** Starts and ends a daemon again and again: `start`, until its first answer. */
  | {
      readonly kind: 'starts';
      readonly address: string;
      readonly daemon: readonly string[];
      readonly rounds: number;
    };

/** Samples by name. */
export type ProbeSamples = Readonly<Record<string, readonly number[]>>;

/** The argument that makes this program a probe. */
export const probeWord = 'probe';

const CONFIGURATION = '/etc/booth/booth.conf';
const SERVING_MS = 60_000;

/** Runs a probe at a host and returns what it measured. */
export async function runProbe(
  host: Host,
  plan: ProbePlan,
  timeoutMs: number,
): Promise<ProbeSamples> {
  const args = [join(distDirectory, 'bench'), probeWord, JSON.stringify(plan)];
  const { code, stdout, stderr } = await host.exec(process.execPath, args, { timeoutMs });
  if (code !== 0) throw new Error(`${plan.kind} at ${host.name}: ${stderr.trim().slice(-500)}`);
  const samples: unknown = JSON.parse(stdout);
  if (!isSamples(samples)) throw new Error(`${plan.kind} at ${host.name} printed ${stdout}`);
  return samples;
}

const isSamples = (value: unknown): value is ProbeSamples =>
  typeof value === 'object' &&
  value !== null &&
  Object.values(value).every(
    (list) => Array.isArray(list) && list.every((sample) => typeof sample === 'number'),
  );

/** The inside: measures and prints; resolves with the exit code. */
export async function probeMain(text: string): Promise<number> {
  try {
    // The bench of the same build wrote it.
    const samples = await measure(JSON.parse(text) as ProbePlan);
    process.stdout.write(JSON.stringify(samples));
    return 0;
  } catch (thrown) {
    process.stderr.write(`${thrown instanceof Error ? thrown.message : String(thrown)}\n`);
    return 1;
  }
}

async function measure(plan: ProbePlan): Promise<ProbeSamples> {
  if (plan.kind === 'holders') return playHolders(plan);
  const client = await openRingClient(CONFIGURATION);
  switch (plan.kind) {
    case 'grant-all':
      return grantAll(client, plan);
    case 'cycles':
      return cycle(client, plan);
    case 'held':
      return { held: [await countHeld(client, plan.address, plan.address)] };
    case 'starts':
      return starts(client, plan);
  }
}

type PlanOf<Kind extends ProbePlan['kind']> = Extract<ProbePlan, { kind: Kind }>;

async function grantAll(
  client: RingClient,
  { address, tickets, atOnce }: PlanOf<'grant-all'>,
): Promise<ProbeSamples> {
  const waiting = tickets.values();
  const refusals: string[] = [];
  const worker = async (): Promise<void> => {
    for (const ticket of waiting)
      await client
        .change(address, 'grant', ticket)
        .catch((thrown: unknown) => refusals.push(`${ticket}: ${String(thrown)}`));
  };
  const total = await timeOf(() => Promise.all(Array.from({ length: atOnce }, worker)));
  if (refusals.length > 0)
    throw new Error(
      `${String(refusals.length)} grants failed, the first of ${String(refusals[0])}`,
    );
  return { total: [total] };
}

async function cycle(
  client: RingClient,
  { address, other, ticket, rounds }: PlanOf<'cycles'>,
): Promise<ProbeSamples> {
  const grant: number[] = [];
  const revoke: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    grant.push(await timeOf(() => client.change(address, 'grant', ticket)));
    revoke.push(
      await timeOf(async () => {
        await client.change(address, 'revoke', ticket);
        const isKnown = async (): Promise<boolean> =>
          (await countHeld(client, other, address)) === 0;
        await waitUntil(`${other} to know of the revoke`, isKnown, { everyMs: 1 });
      }),
    );
  }
  return { grant, revoke };
}

/** How many tickets the site holds, as the member lists them. */
async function countHeld(client: RingClient, member: string, site: string): Promise<number> {
  const listing = parseTicketList(await client.list(member));
  if (!listing.ok) throw new Error(listing.error.message);
  return listing.value.tickets.filter(({ leader }) => leader === site).length;
}

async function starts(
  client: RingClient,
  { address, daemon: [program = '', ...args], rounds }: PlanOf<'starts'>,
): Promise<ProbeSamples> {
  const start: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const child = spawn(program, args, { stdio: 'ignore' });
    const ended = new Promise((resolve) => child.once('exit', resolve));
    const isAnswering = (): Promise<unknown> => client.list(address);
    const options = { everyMs: 1, timeoutMs: SERVING_MS };
    start.push(await timeOf(() => waitUntil(`${program} to answer`, isAnswering, options)));
    child.kill('SIGTERM');
    await ended;
  }
  return { start };
}
