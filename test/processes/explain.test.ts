/** What `geo` says of a real ring with embedded clusters while one thing after another goes wrong. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Trouble } from '../../core/ring/report/named-state.ts';
import type { Explanation } from '../../core/ring/view/explanation.ts';
import { describeWith } from '../support/requirements.ts';
import { TICKET } from './member-process.ts';
import { startServiceRing, type ServiceRing } from './service-ring.ts';

describeWith(['linux', 'geobooth-build'], 'geo booth ticket explain', () => {
  let ring: ServiceRing;

  beforeAll(async () => {
    // Long enough for a look at a holder that has gone, and for stops that take their whole time.
    ring = await startServiceRing({ expireMs: 120_000, timeoutMs: 200, acquireAfterMs: 1000 });
  });
  afterAll(() => ring.close());

  const geo = (member: number, ...words: readonly string[]) => ring.geo(member, ...words);
  /** Each site of this ring has its own folder, so their parameters always differ. */
  const relevant = (seen: Explanation): Explanation => ({
    ...seen,
    findings: seen.findings.filter(({ state }) => state !== 'definitions-differ'),
  });
  const explain = async (index: number): Promise<Explanation> =>
    relevant(
      JSON.parse(await ring.say(index, `booth ticket explain ${TICKET} --output-format json`)),
    );
  /** Waits for the daemon, and returns what the command says then. */
  const until = async (index: number, isSo: (seen: Explanation) => boolean) => {
    await ring.until<Explanation>(index, `/tickets/${TICKET}/explain`, (seen) =>
      isSo(relevant(seen)),
    );
    return explain(index);
  };
  const names = ({ findings }: Explanation): readonly Trouble[] =>
    findings.map(({ state }) => state);

  test('a ticket that is held, since when, and who could take it over', async () => {
    for (const index of [1, 2, 3]) {
      const seen = await until(
        index,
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
    const seen = await until(3, (one) => names(one).includes('no-standby-site'));
    expect(seen.findings).toContainEqual(
      expect.objectContaining({ state: 'resource-held-back', member: ring.addressOf(2) }),
    );
    expect((await geo(2, 'resource', 'enable', 'web')).code).toBe(0);
    await until(3, ({ findings }) => findings.length === 0);
  });

  test('a file edited by hand, a holder that is gone, and no quorum in the end', async () => {
    ring.editConfig((text) => `${text}# by hand\n`);
    await until(2, (one) => names(one).includes('config-not-active'));
    await ring.killDaemon();
    const alone = await until(2, ({ standing }) => standing === 'holder-silent');
    expect(alone).toMatchObject({ holder: ring.addressOf(1), standbySites: [ring.addressOf(2)] });
    expect(names(alone)).toEqual(expect.arrayContaining(['member-silent', 'no-spare-member']));
    await ring.killDaemon(3);
    const lost = await until(2, (one) => names(one).includes('no-quorum'));
    expect(lost.findings[0]?.message).toContain(`${ring.addressOf(1)}, ${ring.addressOf(3)}`);
  });
});
