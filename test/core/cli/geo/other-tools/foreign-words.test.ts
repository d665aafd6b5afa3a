import { describe, expect, it } from 'vitest';
import { geoText } from '../run-geo.ts';

async function said(line: string): Promise<string> {
  const { code, text } = await geoText(line.split(' '));
  return `${String(code)} ${text}`;
}

describe('a command of another tool is answered in one line, with the command to type', () => {
  it.each([
    [
      'configure primitive web apache params port=80 op monitor interval=9s',
      'resource create web ocf:heartbeat:apache port=80 op monitor interval=9s --no-default-ops',
    ],
    ['configure primitive f stonith:fence_ipmilan ip=x', 'stonith create f fence_ipmilan ip=x'],
    [
      'configure colocation c inf: web db:Master',
      'constraint colocation add web with Promoted db score=INFINITY id=c',
    ],
    [
      'configure order o Optional: db:promote web',
      'constraint order promote db then promote web kind=Optional id=o',
    ],
    ['configure location l web 50: alpha', 'constraint location add l web alpha score=50'],
    [
      'configure rsc_ticket r T: db:Master loss-policy=demote',
      'constraint ticket add T Promoted db loss-policy=demote id=r',
    ],
    [
      'configure rsc_ticket r T: web db loss-policy=stop',
      'constraint ticket set web db setoptions ticket=T loss-policy=stop id=r',
    ],
    ['crm_standby -N alpha -v off', 'node unstandby alpha'],
    ['crm_standby -v on', 'node standby'],
    ['configure ms m db meta notify=true', 'resource promotable db m notify=true'],
    ['configure rsc_defaults a=b', 'resource defaults update a=b'],
    ['resource start web', 'resource enable web'],
    ['site ticket grant T', 'grant T'],
    ['crm_ticket --ticket T -g', 'grant T'],
    ['crm_resource --resource=web --ban -N alpha', 'resource ban web alpha'],
    ['crm_verify --xml-file x.xml', 'simulate --cib x.xml'],
    ['crm_mon -1', 'status'],
    ['corosync-cfgtool -s', 'status'],
    ['corosync-cfgtool -R', 'booth reload'],
    ['site ticket activate T', 'booth ticket unstandby T'],
    ['crm_standby -N alpha', 'status --full'],
    ['crm_failcount -D -r web', 'resource cleanup web'],
    ['maintenance on', 'property set maintenance-mode=true'],
    ['maintenance off web', 'resource meta web maintenance=false'],
    ['resource promote db', 'resource meta db target-role=Promoted'],
    ['clustat -i 3', 'status'],
    ['clusvcadm -r web -m alpha', 'resource move web alpha'],
    ['clusvcadm -e web', 'resource enable web'],
    ['clusvcadm', 'resource status'],
    ['cluster setup --name shop alpha beta', 'booth setup sites alpha beta arbitrators ADDRESS'],
    ['cluster setup shop alpha beta gamma transport knet', 'booth setup sites alpha beta gamma'],
    ['cluster report --from 2026-12-01 /tmp/r', 'report /tmp/r'],
  ])('geo %s', async (typed, command) => {
    const answer = await said(typed);
    expect(answer).toContain(`instead: "geo ${command}"`);
    expect(answer.split('\n')).toHaveLength(2);
    expect(answer).toMatch(/^1 /);
  });

  it('offers pcs where geo has no command either', async () => {
    expect(await said('stonith_admin -F alpha')).toContain('"pcs stonith fence alpha --off"');
  });

  it('names the hosts that were typed', async () => {
    expect(await said('cluster stop alpha beta')).toContain('"geo booth stop" on alpha, beta');
    expect(await said('cluster start --all')).toContain('"geo booth start" on each host');
  });
});
