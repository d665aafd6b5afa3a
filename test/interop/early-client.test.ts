// A client that comes while the daemon still reads its cluster is answered when that is done. The stock client has
// no read timeout: an answer that never comes would hang it, and the resource agent that starts the daemon with it.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { onBoothRing, ticketLines } from '../lab/booth-ring.ts';
import { clusterFolderOf } from '../lab/cluster-shim.ts';
import { readList, runClient, startMember } from '../lab/members.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'] as const;
/** Several reads of a slow cluster, a slow machine, and far less than the 20 s that the resource agent is given. */
const answerLimitMs = 8_000;

describeWith(needs, 'a client that is early', () => {
  it.each(['c', 'geobooth'] as const)('is answered by a %s daemon whose cluster is slow', (kind) =>
    onBoothRing({ lines: ticketLines(['first']) }, async (ring) => {
      const host = ring.lab.host('site1');
      await writeFile(join(clusterFolderOf(host), 'delay'), '1');
      const member = await startMember(ring.planOf('site1', kind));
      // A refused connection fails at once. The first one that is accepted must be answered.
      const askOnce = () =>
        runClient('c', host, ['booth', 'list'], { timeoutMs: answerLimitMs }).then(
          (outcome) => outcome.code === 0 && outcome,
          (error: unknown) => ({ error, stdout: '' }),
        );
      const listed = await waitUntil('an accepted connection', askOnce, { everyMs: 20 });
      expect(listed, member.log()).not.toHaveProperty('error');
      expect(readList(listed.stdout).map(({ ticket }) => ticket)).toEqual(['first']);
    }),
  );
});
