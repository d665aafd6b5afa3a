/**
 * What no simulated ring can tell, because it is in sockets, in booth.conf or in the embedded cluster: scenes that
 * the shipped code plays, each told a little otherwise by its seed.
 */
import { assert } from '../../../core/base/assert.ts';
import { after, instantOf } from '../../../core/base/instant.ts';
import { seededRandom, type Random } from '../../../core/base/random.ts';
import { parseConfig } from '../../../core/ring/config/parse.ts';
import { modeObstacles } from '../../../core/ring/member/mode-change.ts';
import { initialDurable } from '../../../core/ring/ticket/state.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { boot, commit, finish, give, pass } from '../../site/embedded/host.ts';
import { ringConfig } from '../../../site/simulation/ring-config.ts';
import { atDoor, comesTrue, requestBytes, type Door } from './door.ts';

export interface Scene {
  /** Kebab case, no directed plan's. */
  readonly name: string;
  readonly story: string;
  /** The hazards from `hazard-rows.ts` that it reproduces. */
  readonly rows: readonly string[];
  /** What was broken; null: nothing. */
  readonly play: (random: Random) => Promise<string | null>;
}

const answerOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const between = (random: Random, least: number, most: number): number =>
  least + Math.floor(random.next() * (most - least + 1));

export const allScenes: readonly Scene[] = [
  {
    name: 'acquire-after-in-the-defaults',
    story:
      'acquire-after stands in __defaults__, from where booth hands it on to no ticket, and neither do we: whoever ' +
      'wrote it there is told.',
    rows: ['acquire-after-in-defaults'],
    play: (random) => {
      const line = `acquire-after = ${String(between(random, 1, 60))}`;
      const text = `site = 192.0.2.1\nsite = 192.0.2.2\nticket = "__defaults__"\n${line}\nticket = "db"\n`;
      const place = { path: '/etc/booth/booth.conf', resolve: () => null };
      const { config, problems } = parseConfig(new TextEncoder().encode(text), place);
      const isKept = (config?.tickets[0]?.acquireAfterMs ?? 0) > 0;
      const isTold = problems.some(({ message }) => message.startsWith('acquire-after'));
      return Promise.resolve(isKept || isTold ? null : `"${line}" is ignored without a word`);
    },
  },
  {
    name: 'mode-changed-while-held',
    story: 'A member starts with mode = manual while its journal has a promise that still runs.',
    rows: [],
    play: (random) => {
      const config = ringConfig(2, 1, ['mode = manual']);
      const [self, other] = config.members;
      assert(self !== undefined && other !== undefined, 'the ring has two sites');
      const spanMs = between(random, 1, 600_000);
      const holder = { kind: 'member', id: other.id, term: 3, isReleased: false } as const;
      const promise = { to: other.id, term: 3, until: instantOf(spanMs), spanMs };
      const tickets = new Map([['db', { ...initialDurable, promise, holder }]]);
      const found = modeObstacles({ config, self }, { tickets, isSameBoot: true }, instantOf(0));
      return Promise.resolve(found.length > 0 ? null : 'the start is not refused');
    },
  },
  {
    name: 'shutdown-while-it-stops',
    story: 'A host shuts down, and the stop of its service takes a while.',
    rows: [],
    play: (random) => {
      const site = cibDocument({
        resources: '<primitive id="web" class="ocf" provider="geobooth" type="dummy"/>',
        constraints: '<rsc_ticket id="c" ticket="db" rsc="web"/>',
      });
      const host = boot(site, { hanging: ['stop web'] });
      commit(host, 'db', true, { leaseUntil: after(host.now, 60_000) });
      give(host, { kind: 'leave' });
      pass(host, between(random, 1, 10_000));
      if (host.givenUp.length > 0) return Promise.resolve('db is given away while web still runs');
      finish(host, 'stop web');
      return Promise.resolve(
        host.givenUp.length > 0 ? null : 'db is kept although web has stopped',
      );
    },
  },
  {
    name: 'number-of-a-closed-connection',
    story:
      'Clients come and go; none is known by the number of one before it, or it would get its answer.',
    rows: ['answer-to-wrong-client'],
    play: (random) =>
      atDoor({}, async (door) => {
        const count = between(random, 2, 5);
        for (let served = 0; served < count; served += 1)
          if (!(await serve(door))) return 'a client is not answered';
        return new Set(door.requests).size === count
          ? null
          : `connections are known by the numbers ${door.requests.join(', ')}`;
      }),
  },
  {
    name: 'half-closed-client',
    story: 'A client closes its sending side behind its request, and waits for the answer.',
    rows: ['half-closed-connection'],
    play: (random) =>
      atDoor({}, async (door) => {
        const client = await door.call();
        await new Promise<void>((resolve) => client.socket.end(requestBytes(), resolve));
        if (!(await comesTrue(() => door.requests.length === 1))) return 'the request is not read';
        // By the time that others have their answers the end of the first was read, too.
        for (let others = between(random, 1, 3); others > 0; others -= 1) await serve(door);
        door.server.answer(door.requests[0] ?? 0, answerOf('granted'), true);
        return (await comesTrue(() => client.heard() === 'granted'))
          ? null
          : 'a client that closed its sending side has no answer';
      }),
  },
  {
    name: 'connections-that-say-nothing',
    story: 'More connections are opened than there is room for, none of which says anything.',
    rows: ['unbounded-connections'],
    play: (random) => {
      const maxReading = between(random, 1, 20);
      return atDoor({ maxReading }, async (door) => {
        const first = await door.call();
        for (let others = 0; others < maxReading; others += 1) await door.call();
        return (await comesTrue(first.isClosed))
          ? null
          : `${String(maxReading + 1)} silent connections are kept, of at most ${String(maxReading)}`;
      });
    },
  },
  {
    name: 'half-of-a-request',
    story: 'A client sends a part of its request, and then nothing more.',
    rows: ['unbounded-connections'],
    play: (random) =>
      atDoor({ requestMs: 20 }, async (door) => {
        const client = await door.call();
        const bytes = requestBytes();
        client.socket.write(bytes.subarray(0, between(random, 1, bytes.length - 1)));
        return (await comesTrue(client.isClosed))
          ? null
          : 'half of a request is waited for without end';
      }),
  },
];

/** One more client asks, is answered, and is gone; false: it was not. */
async function serve({ server, requests, call }: Door): Promise<boolean> {
  const client = await call();
  const before = requests.length;
  client.socket.write(requestBytes());
  if (!(await comesTrue(() => requests.length > before))) return false;
  server.answer(requests[before] ?? 0, answerOf('done'), true);
  const isServed = await comesTrue(() => client.heard() === 'done' && client.isClosed());
  client.socket.end();
  return isServed && (await comesTrue(() => client.socket.destroyed));
}

export const sceneNamed = (name: string): Scene | null =>
  allScenes.find((scene) => scene.name === name) ?? null;

/** What the seed's telling of the scene broke; null: nothing. */
export const playScene = ({ play }: Scene, seed: number): Promise<string | null> =>
  play(seededRandom(seed));
