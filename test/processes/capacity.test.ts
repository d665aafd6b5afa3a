/** A site whose cluster is too slow for all tickets of its ring: what the log, `geo check`, a grant and a move say. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { giveMemory } from './forged-peer.ts';
import { makeRing, TICKET } from './member-process.ts';
import { ask, finalResult, grantOf } from './raw-client.ts';

const others = Array.from({ length: 23 }, (_, index) => `other-${String(index)}`);
const timing = ['expire = 10', 'timeout = 1', 'retries = 3'];

/** Keeps each ticket in a file. Eight run at once, so 24 revokes take 12 s while `slow` is there. */
const crmTicket = `#!/bin/sh
cd "$(dirname "$0")"
case " $* " in
  ' -q ') exit 105 ;;
  *' -q '*) printf 'State XML:\\n\\n'; exec cat "$2" ;;
  *' -g '*) granted=true ;;
  *) granted=false; [ -e slow ] && sleep 4 ;;
esac
ticket=$2
for word; do
  case $word in --attr-value=*) more="$more $last='\${word#*=}'" ;; esac
  last=$word
done
echo "<ticket_state id='$ticket' granted='$granted'$more/>" >"$ticket"
`;

describeWith(['linux', 'geobooth-build'], 'a slow cluster', () => {
  test('carries 20 tickets, says so, and gets no more', async () => {
    const ticket = [...timing, ...others.flatMap((name) => [`ticket = "${name}"`, ...timing])];
    const ring = await makeRing({ name: 'capacity', network: '127.0.213', key: null, ticket });
    onTestFinished(() => ring.close());
    const tools = join(ring.folder, 'cluster');
    mkdirSync(tools);
    writeFileSync(join(tools, 'crm_ticket'), crmTicket, { mode: 0o755 });
    writeFileSync(join(tools, 'cibadmin'), '#!/bin/sh\nexit 127\n', { mode: 0o755 });
    writeFileSync(join(tools, 'slow'), '');
    giveMemory(ring, [1, 2, 3]);
    const env = { PATH: `${tools}:${process.env['PATH'] ?? ''}` };
    const withTools = { env, arguments: ['--cluster', 'pacemaker'] };
    const [site] = await Promise.all([ring.start(1, withTools), ring.start(2), ring.start(3)]);
    const says = 'carries about 20 tickets, but the ring has 24';
    const logged = await site.waitForEvent('cluster-capacity', { timeoutMs: 60_000 });
    expect(logged.message).toContain(says);
    rmSync(join(tools, 'slow'));

    const local = `self = ${site.address}\nstate-dir = ${site.stateDir}\ncluster = none\n`;
    writeFileSync(ring.config.replace('.conf', '.local.conf'), local);
    const geo = (line: string) =>
      runCommand(join(distDirectory, 'geo'), [...line.split(' '), '-c', ring.config]);
    const checked = await geo('check');
    expect(checked).toMatchObject({ code: 0, stdout: expect.stringContaining(says) });
    expect(checked.stdout).toMatch(/; this site carries about 20 tickets\)\n$/);

    for (const name of others.slice(0, 20)) {
      const granted = await ask(ring, 1, grantOf(ring, 1, false, name));
      expect(finalResult(granted), name).toBe('success');
    }
    expect(await geo(`booth ticket grant ${TICKET} ${ring.addressOf(1)}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('as many tickets as its cluster can revoke within one lease'),
    });
    expect(finalResult(await ask(ring, 2, grantOf(ring, 2)))).toBe('success');
    expect(await geo(`booth ticket move ${TICKET} ${ring.addressOf(1)}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('this site has 20 tickets'),
    });
  }, 120_000);
});
