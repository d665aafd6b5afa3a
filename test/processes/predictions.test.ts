/**
 * Real daemons say what would happen if the holder died. Then it dies, and the prediction is compared with what happens.
 * Site 1 holds the ticket, site 2 is in the state of the row, and the last member is an arbitrator or a ready site.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Explanation } from '../../core/ring/view/explanation.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { askHttp, localPlace } from './http-client.ts';
import { hasMemory, makeRing, TICKET, type Ring } from './member-process.ts';

const EXPIRE_MS = 6000;
const lease = ['expire = 6', 'renewal-freq = 1500ms', 'timeout = 300ms', 'retries = 3'];

interface Scene {
  readonly ring: Ring;
  /** Runs geo at the member, and expects success. */
  readonly geo: (member: number, line: string) => Promise<string>;
}

interface Row {
  readonly state: string;
  readonly hasThirdSite?: true;
  /** Lines of the ticket. */
  readonly lines?: readonly string[];
  /** NAME.local.conf of site 2. */
  readonly local?: string;
  readonly isUntied?: true;
  readonly make?: (scene: Scene) => Promise<unknown>;
  /** The member that runs the service afterwards; or why none does. */
  readonly outcome: number | 'no-site' | 'no-quorum' | 'paused';
}

const atSite2 = (line: string) => (scene: Scene) => scene.geo(2, line);

const rows: readonly Row[] = [
  { state: 'all is well', outcome: 2 },
  { state: 'acquire-after is set', lines: ['acquire-after = 2'], outcome: 2 },
  { state: 'nothing is tied at site 2', isUntied: true, outcome: 'no-site' },
  { state: 'its resource is disabled', make: atSite2('resource disable web'), outcome: 'no-site' },
  { state: 'it is in standby', make: atSite2('booth site standby'), outcome: 'no-site' },
  { state: 'its health check fails', local: 'health-check = 1 1 /bin/false', outcome: 'no-site' },
  {
    state: 'a prerequisite is not met',
    lines: ['attr-prereq = auto synced eq yes'],
    outcome: 'no-site',
  },
  {
    state: 'the arbitrator is dead',
    make: ({ ring }) => ring.member(3).kill(),
    outcome: 'no-quorum',
  },
  {
    state: 'the holder is in maintenance',
    make: ({ geo }) => geo(1, 'property set maintenance-mode=true'),
    outcome: 'paused',
  },
  {
    state: 'nothing is tied at site 2, and site 3 is ready',
    hasThirdSite: true,
    isUntied: true,
    outcome: 3,
  },
  {
    state: 'its resource is disabled, and site 3 is ready',
    hasThirdSite: true,
    make: atSite2('resource disable web'),
    outcome: 3,
  },
  {
    state: 'it is in standby, but its vote lets site 3 take over',
    hasThirdSite: true,
    make: atSite2('booth site standby'),
    outcome: 3,
  },
];

const folderOf = (ring: Ring, member: number): string => join(ring.folder, String(member));
const runsAt = (ring: Ring, member: number): boolean =>
  existsSync(join(folderOf(ring, member), 'web'));

/** Each member has its own copy of booth.conf, for its own local settings. */
async function setUp(ring: Ring, row: Row): Promise<Scene> {
  const configOf = (member: number): string => join(folderOf(ring, member), 'ring.conf');
  const sites = row.hasThirdSite ? [1, 2, 3] : [1, 2];
  const starts = [1, 2, 3].map(async (member) => {
    mkdirSync(folderOf(ring, member));
    writeFileSync(configOf(member), readFileSync(ring.config));
    const place = `self = ${ring.addressOf(member)}\nstate-dir = ${ring.stateDirOf(member)}\n`;
    const more = member === 2 ? (row.local ?? '') : '';
    writeFileSync(configOf(member).replace(/conf$/, 'local.conf'), `${place}${more}\n`);
    const cluster = sites.includes(member) ? 'embedded' : 'none';
    await hasMemory(
      await ring.start(member, { arguments: ['-c', configOf(member), '--cluster', cluster] }),
    );
  });
  await Promise.all(starts);
  const geo: Scene['geo'] = async (member, line) => {
    const words = [
      ...line.split(' '),
      '-c',
      configOf(member),
      '--state-dir',
      ring.stateDirOf(member),
    ];
    const { code, stdout, stderr } = await runCommand(join(distDirectory, 'geo'), words, {
      timeoutMs: 60_000,
    });
    expect(code, stderr).toBe(0);
    return stdout;
  };
  for (const site of sites.filter((one) => one !== 2 || !row.isUntied)) {
    const state = join(folderOf(ring, site), 'web');
    await geo(
      site,
      `resource create web ocf:geobooth:dummy state=${state} op stop timeout=2s --disabled`,
    );
    await geo(site, `constraint ticket add ${TICKET} web loss-policy=stop`);
    await geo(site, 'resource enable web');
  }
  await geo(1, `booth ticket grant ${TICKET} -w`);
  await waitUntil('the service at site 1', () => runsAt(ring, 1), { timeoutMs: 30_000 });
  return { ring, geo };
}

async function explanationAt(ring: Ring, member: number): Promise<Explanation> {
  const { text } = await askHttp(localPlace(ring.stateDirOf(member)), {
    path: `/tickets/${TICKET}/explain`,
  });
  return JSON.parse(text) as Explanation;
}

/** Waits until the reports are current: every member that runs must come to the same prediction. */
const predictionOf = (ring: Ring, { outcome }: Row) =>
  waitUntil(
    `the prediction ${String(outcome)}`,
    async () => {
      const told = await Promise.all(
        (outcome === 'no-quorum' ? [1, 2] : [1, 2, 3]).map((one) => explanationAt(ring, one)),
      );
      const said = told.map(({ failover }) => failover?.obstacle?.cause ?? failover?.sites.join());
      const wanted = typeof outcome === 'number' ? ring.addressOf(outcome) : outcome;
      if (said.every((one) => one === wanted) && told[0]?.verdict?.state === 'up') return told[0];
      throw new Error(JSON.stringify(told.map(({ verdict }) => verdict?.text)));
    },
    { timeoutMs: 30_000, everyMs: 200 },
  );

describeWith(['linux', 'geobooth-build'], 'predictions of a failover', () => {
  test.each(rows)('$state', async (row) => {
    const ring = await makeRing({
      name: 'predictions',
      network: '127.0.244',
      key: 'a shared secret of the ring',
      ticket: [...lease, ...(row.lines ?? [])],
      ...(row.hasThirdSite ? { sites: 3, arbitrators: 0 } : {}),
    });
    try {
      const scene = await setUp(ring, row);
      await row.make?.(scene);
      const { failover, level } = await predictionOf(ring, row);
      const { outcome } = row;
      expect(level).toBe(typeof outcome === 'number' ? 'protected' : 'unprotected');
      const killedMs = performance.now();
      await ring.member(1).kill();
      // The absence of a failover can only be seen by waiting for longer than one would take.
      const limitMs = failover?.withinMs ?? EXPIRE_MS + 3000;
      const found = await waitUntil(
        'a start, or the end of the time',
        () => {
          const isOver = performance.now() - killedMs > limitMs;
          const running = [2, 3].filter((member) => runsAt(ring, member));
          return running.length > 0 || isOver ? running : null;
        },
        { timeoutMs: 60_000, everyMs: 50 },
      );
      expect(found).toEqual(typeof outcome === 'number' ? [outcome] : []);
    } finally {
      await ring.close();
    }
  });
});
