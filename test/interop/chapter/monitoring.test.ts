/** The manual's page on monitoring, typed line by line: it ends with a mail, and a Prometheus that knows the whole ring. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { installUnits } from '../../lab/ring.ts';
import { SLOWING, untilProtected, untilSaid } from '../../lab/until.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { chapterAddresses, hostNames, labNeeds, makeHosts, one } from './hosts.ts';
import { runService, setUpRing } from './service-ring.ts';
import { alertmanagerYml, monitoring, prometheusYml, type TypedLine } from './typed-pages.ts';

/** The README's ring, and a host that is no member. */
const addresses = { ...chapterAddresses, monitor: '192.168.44.100' } as const;
type Name = keyof typeof addresses;

const needs = [...labNeeds, 'prometheus'] as const;

/** The packages are installed already, and no systemd runs here. */
const standIns = `
sudo() { "$@"; }
apt() { :; }
systemctl() {
  for service in prometheus prometheus-alertmanager; do
    (cd /var/lib/prometheus && exec setsid runuser -u prometheus -- $service >>/run/$service.log 2>&1 </dev/null) &
  done
  for port in 9090 9093; do
    until wget -q -O /dev/null http://localhost:$port/-/ready; do sleep 0.2; done
  done
}
`;

/** Takes every mail, and prints it. */
const mailServer = `require('node:net').createServer((socket) => {
  let data = null;
  socket.write('220 monitor\\r\\n');
  socket.on('data', (bytes) => {
    const text = String(bytes);
    process.stdout.write(text);
    if (data !== null) {
      data += text;
      if (!data.endsWith('\\r\\n.\\r\\n')) return;
      data = null;
    } else if (/^DATA/i.test(text)) {
      data = '';
      return socket.write('354 go on\\r\\n');
    } else if (/^QUIT/i.test(text)) return socket.end('221 bye\\r\\n');
    socket.write('250 monitor\\r\\n');
  });
}).listen(25)`;

describeWith(needs, 'a ring that Prometheus watches', () => {
  let hosts: Lab<Name>;

  const save = (path: string, text: string) =>
    hosts.say('monitor', `cat >/etc/prometheus/${path}`, text);
  const type = async (lines: readonly TypedLine<Name>[] = []): Promise<void> => {
    for (const { host, command } of lines) {
      const printed = await hosts.say(
        host,
        `${standIns}{ ${command}\n} 2>/run/errors || ! cat /run/errors`,
      );
      if (command.includes('geo token')) await save(`${host}.token`, `${printed}\n`);
      if (command.includes('openssl')) await save(`${host}.pem`, `${printed}\n`);
    }
  };
  const query = async (expr: string): Promise<readonly string[]> => {
    const rows = await hosts.say(
      'monitor',
      `promtool query instant http://localhost:9090 '${expr}'`,
    );
    return rows.split('\n').filter((row) => row !== '');
  };
  const untilRows = (expr: string, count = 1) =>
    waitUntil(
      `${expr} to give ${String(count)} rows`,
      async () => {
        const rows = await query(expr);
        if (rows.length >= count) return rows;
        throw new Error(rows.join('\n'));
      },
      SLOWING,
    );

  beforeAll(async () => {
    hosts = await makeHosts(addresses, [...hostNames, 'monitor']);
    installUnits(hosts, hostNames);
    for (const host of hostNames) await hosts.say(host, 'ln -sf /usr/local/sbin/geo /usr/sbin/geo');
    await setUpRing(hosts, 'expire=20 timeout=1 retries=3');
    // A ticket without resources is unprotected, which raises an alert.
    await runService(hosts);
    await untilProtected(hosts, one, one);
  });
  afterAll(() => hosts.dispose());

  test('sends a mail, and knows every member and every ticket', async () => {
    const [metrics, alerts] = monitoring;
    const serve = 'server=$(cat); setsid node -e "$server" >/run/mail 2>&1 </dev/null &';
    await hosts.say('monitor', serve, mailServer);
    await type(metrics);
    const [head = '', job = ''] = prometheusYml.split(/(?<=^scrape_configs:\n)/m);
    const jobs = hostNames.map((host) =>
      job.replaceAll('cluster1-node1', host).replace('192.168.11.100', addresses[host]),
    );
    await save('prometheus.yml', [head, ...jobs].join(''));
    await save('alertmanager.yml', alertmanagerYml);
    const shipped = (file: string): string =>
      readFileSync(join(distDirectory, 'monitoring', file), 'utf8');
    await save('geobooth.rules.yml', shipped('geobooth.rules.yml'));
    await type(alerts);
    await untilSaid(hosts, 'monitor', 'cat /run/mail', /Subject: \[FIRING:1\] Test/);

    await untilRows('up{job=~"geobooth.*"} == 1', 3);
    const [held = ''] = await untilRows('geobooth_ticket_held == 1');
    expect(held).toContain('instance="192.168.11.100:19929"');
    const [, ring = ''] = /ring="(\w+)"/.exec(held) ?? [];
    const dashboard = JSON.parse(shipped('geobooth.dashboard.json')) as {
      readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[];
    };
    for (const { expr } of dashboard.panels.flatMap(({ targets }) => targets))
      await untilRows(expr.replaceAll('$ring', ring));

    expect(await query('ALERTS{alertname!="Test"}')).toEqual([]);
    await hosts.cutPower('arbitrator-node');
    await untilRows('ALERTS{alertname="MemberSilent",peer="192.168.99.100"}', 2);
  });

  test('hands its metrics to the node exporter', async () => {
    const [, , lines = []] = monitoring;
    const folder = '/var/lib/prometheus/node-exporter';
    await hosts.say(one, `mkdir -p /etc/cron.d ${folder}`);
    await type(lines.filter(({ host }) => host === 'cluster1-node1'));
    const command = await hosts.say(one, "sed 's/^[* ]*root //' /etc/cron.d/geobooth");
    await hosts.say(one, `env -i PATH=/usr/bin:/bin sh -c '${command}'`);
    expect(await hosts.say(one, `cat ${folder}/*.prom`)).toContain('\ngeobooth_ticket_held{');
  });
});
