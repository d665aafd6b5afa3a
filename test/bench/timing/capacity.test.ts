/**
 * A site whose cluster is too slow for all tickets of its ring: what the log, `geo check`, a grant and a move say. At its limit, a renewal
 * has only about a second before the revokes must begin, so the site loses tickets on a busy machine.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { giveMemory } from '../../processes/forged-peer.ts';
import { TICKET } from '../../processes/member-process.ts';
import { grantAt } from '../../processes/raw-client.ts';
import { makeRing } from '../../processes/ring.ts';

const others = Array.from({ length: 23 }, (_, index) => `other-${String(index)}`);
const timing = ['expire = 10', 'timeout = 1', 'retries = 3'];

/** Keeps each ticket in a file. Eight run at once, so 24 revokes take 12 s. */
const crmTicket = `#!/bin/sh
cd "$(dirname "$0")"
case " $* " in
  ' -q ') printf 'State XML:\\n\\n<tickets>\\n'; cat ./*.xml 2>/dev/null; exec echo '</tickets>' ;;
  *' -q '*) printf 'State XML:\\n\\n'; exec cat "$2.xml" ;;
  *' -g '*) granted=true ;;
  *) granted=false; sleep 4 ;;
esac
ticket=$2
for word; do
  case $word in --attr-value=*) more="$more $last='\${word#*=}'" ;; esac
  last=$word
done
echo "<ticket_state id='$ticket' granted='$granted'$more/>" >"$ticket.new" && mv "$ticket.new" "$ticket.xml"
`;

describeWith(['linux', 'geobooth-build'], 'a slow cluster', () => {
  test('gets 20 tickets and no more, also after a restart of its daemon', async () => {
    const ticket = [...timing, ...others.flatMap((name) => [`ticket = "${name}"`, ...timing])];
    const ring = await makeRing({ key: null, ticket });
    onTestFinished(() => ring.close());
    const tools = join(ring.folder, 'cluster');
    mkdirSync(tools);
    writeFileSync(join(tools, 'crm_ticket'), crmTicket, { mode: 0o755 });
    writeFileSync(join(tools, 'cibadmin'), '#!/bin/sh\nexit 127\n', { mode: 0o755 });
    giveMemory(ring, [1, 2, 3]);
    const env = { PATH: `${tools}:${process.env['PATH'] ?? ''}` };
    const withTools = { env, arguments: ['--cluster', 'pacemaker'] };
    const [first] = await Promise.all([ring.start(1, withTools), ring.start(2), ring.start(3)]);
    const says = "can hold about 20 tickets of the ring's 24";
    const logged = await first.waitForEvent('cluster-capacity', { timeoutMs: 60_000 });
    expect(logged.message).toContain(says);
    await waitUntil('the cost to be kept', () => existsSync(join(first.stateDir, 'revoke-cost')));
    await first.stop();

    // The next daemon measures again, so only now is the stored cost the one in the log.
    const geo = (line: string) => ring.geo(1, line);
    const checked = await geo('check');
    expect(checked).toMatchObject({ code: 0, stdout: expect.stringContaining(says) });
    expect(checked.stdout).toContain(logged.message);
    expect(checked.stdout).toMatch(/; this site can hold about 20 tickets\)\n$/);

    const site = await ring.start(1, withTools);
    // Nothing can have been measured by now.
    expect(site.log().find(({ event }) => event === 'cluster-capacity')?.message).toContain(says);

    // The first request over HTTP blocks a daemon, which must not happen while it has leases to renew.
    for (const member of [1, 2]) await ring.get(member, `/tickets/${TICKET}/explain`);
    for (const name of others.slice(0, 20)) await grantAt(ring, 1, name);
    const oneMore = await geo(`booth ticket grant ${TICKET} ${ring.addressOf(1)}`);
    expect(oneMore, site.output()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('as many tickets as its cluster can revoke'),
    });
    await grantAt(ring, 2);
    const moved = await geo(`booth ticket move ${TICKET} ${ring.addressOf(1)}`);
    expect(moved, site.output()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`${site.address} holds 20 tickets`),
    });
  });
});
