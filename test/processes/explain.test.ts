/** What `geo` says of a real ring with embedded clusters while one thing after another goes wrong. */
import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Explanation } from '../../core/ring/view/explanation.ts';
import type { Trouble } from '../../core/ring/report/named-state.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { startDeadManRing, type DeadManRing } from './dead-man-ring.ts';
import { TICKET } from './member-process.ts';

const WAIT = { timeoutMs: 60_000, everyMs: 500 };

describeWith(['linux', 'geobooth-build'], 'geo booth ticket explain', () => {
  let dead: DeadManRing;

  beforeAll(async () => {
    dead = await startDeadManRing({
      name: 'explain',
      network: '127.0.144',
      // Long enough for a look at a holder that has gone, and for stops that take their whole time.
      expireMs: 120_000,
      acquireAfterMs: 1000,
    });
  }, 120_000);
  afterAll(() => dead.close());

  const geo = (member: number, ...words: readonly string[]) => dead.ring.geo(member, ...words);
  const explain = async (index: number): Promise<Explanation> => {
    const words = ['booth', 'ticket', 'explain', TICKET, '--output-format', 'json'];
    const { code, stdout, stderr } = await geo(index, ...words);
    expect(code, stderr).toBe(0);
    const seen = JSON.parse(stdout) as Explanation;
    // Each site of this ring has its own folder, so their parameters always differ.
    return {
      ...seen,
      findings: seen.findings.filter(({ state }) => state !== 'definitions-differ'),
    };
  };
  const until = (index: number, what: string, isSo: (seen: Explanation) => boolean) =>
    waitUntil(
      `member ${String(index)} to say ${what}`,
      async () => {
        const seen = await explain(index);
        if (isSo(seen)) return seen;
        throw new Error(JSON.stringify(seen));
      },
      WAIT,
    );
  const names = ({ findings }: Explanation): readonly Trouble[] =>
    findings.map(({ state }) => state);

  test('a ticket that is held, since when, and who could take it over', async () => {
    const { ring } = dead;
    for (const index of [1, 2, 3]) {
      const seen = await until(
        index,
        'that site 2 is ready',
        ({ findings, standbySites }) => findings.length === 0 && standbySites.length === 1,
      );
      expect(seen).toMatchObject({
        standing: 'held',
        holder: ring.addressOf(1),
        standbySites: [ring.addressOf(2)],
        server: ring.addressOf(index),
        next: null,
      });
    }
    const { since } = await explain(1);
    expect(since?.message).toContain(`grant at ${ring.addressOf(1)} by `);
    const { stdout } = await geo(3, 'booth', 'ticket', 'explain', TICKET);
    expect(stdout).toContain(`fails, ${ring.addressOf(2)} takes over within 124 s`);
    expect(await geo(1, 'booth', 'ticket', 'explain', 'none')).toMatchObject({ code: 1 });
  });

  test('a standby site that is not ready, and the command that makes it so', async () => {
    // Nothing is stored of a ticket at a site that has never had to do with it.
    expect((await geo(2, 'resource', 'disable', 'web')).code).toBe(0);
    const seen = await until(3, 'that no site is ready', (one) =>
      names(one).includes('no-standby-site'),
    );
    expect(seen.findings).toContainEqual(
      expect.objectContaining({ state: 'resource-held-back', member: dead.ring.addressOf(2) }),
    );
    expect((await geo(2, 'resource', 'enable', 'web')).code).toBe(0);
    await until(3, 'that all is well', ({ findings }) => findings.length === 0);
  });

  test('a file edited by hand, a holder that is gone, and no quorum in the end', async () => {
    const { ring } = dead;
    appendFileSync(ring.config, '# by hand\n');
    await until(2, 'that the file is not in force', (one) =>
      names(one).includes('config-not-active'),
    );
    await dead.killDaemon();
    const alone = await until(
      2,
      'that the holder is silent',
      ({ standing }) => standing === 'holder-silent',
    );
    expect(alone).toMatchObject({ holder: ring.addressOf(1), standbySites: [ring.addressOf(2)] });
    expect(names(alone)).toEqual(expect.arrayContaining(['member-silent', 'no-spare-member']));
    process.kill(dead.processes().get('arbitrator') ?? 0, 'SIGKILL');
    const lost = await until(2, 'that there is no quorum', (one) =>
      names(one).includes('no-quorum'),
    );
    expect(lost.findings[0]?.message).toContain(`${ring.addressOf(1)}, ${ring.addressOf(3)}`);
  });
});
