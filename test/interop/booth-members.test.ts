// Debian's booth daemons in a ring that geobooth looks at: they show as such, and are asked nothing they do not know.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Explanation } from '../../core/ring/view/explanation.ts';
import { createLab, type Lab } from '../lab/lab.ts';
import { stateDirectoryOf, waitUntilServing, type Member } from '../lab/members.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import { addressOf, configureRing, standardHosts, startMembers } from '../lab/standard-ring.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { timings } from './mixed-ring.ts';

const { site2, arbitrator } = addressOf;
const needs = ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'] as const;

describeWith(needs, 'booth daemons as geobooth sees them', () => {
  let lab: Lab;
  let members: readonly Member[] = [];

  beforeAll(async () => {
    lab = await createLab({ boot: withClusterShim, hosts: standardHosts });
    await configureRing(lab, { tickets: ['first'], timings }, null);
    members = Object.values(
      await startMembers(lab, (name) => (name === 'site1' ? 'geobooth' : 'c')),
    );
    await Promise.all(members.map(waitUntilServing));
  }, 120_000);
  afterAll(() => lab.dispose());

  it('says of each what cannot be known, and never asks for a report', async () => {
    const host = lab.host('site1');
    const words = ['--state-dir', stateDirectoryOf(host), '--output-format', 'json'];
    const explain = async (): Promise<Explanation> => {
      const args = ['booth', 'ticket', 'explain', 'first', ...words];
      const { code, stdout, stderr } = await host.exec(join(distDirectory, 'geo'), args);
      expect(code, stderr).toBe(0);
      return JSON.parse(stdout) as Explanation;
    };
    const seen = await waitUntil(
      'both to be known as booth daemons',
      async () => {
        const found = await explain();
        const booths = found.findings.filter(({ state }) => state === 'booth-member');
        if (booths.length === 2) return found;
        throw new Error(JSON.stringify(found));
      },
      { timeoutMs: 60_000, everyMs: 500 },
    );
    const named = seen.findings.flatMap(({ state, member }) =>
      state === 'booth-member' ? [member] : [],
    );
    expect(named.sort()).toEqual([site2, arbitrator]);
    // Nothing of the site's cluster can be seen either: there is none behind the shim.
    expect(seen.findings.map(({ state }) => state)).toContain('cluster-unseen');
    for (const { kind, log } of members) {
      if (kind === 'c') expect(log()).not.toMatch(/unknown|invalid|MRep/i);
    }
  });
});
