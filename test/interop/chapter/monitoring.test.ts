/** The manual's page on monitoring, typed line by line: it ends with a mail, and a Prometheus that knows the whole ring. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { TIE_DUMMY } from './dummy-ring.ts';
import { chapterAddresses, hostNames, makeHosts } from './hosts.ts';
import {
  alertmanagerYml,
  monitoring,
  prometheusYml,
  unitFile,
  type TypedLine,
} from './typed-pages.ts';

/** The README's ring, and a host that is no member. */
const addresses = { ...chapterAddresses, monitor: '192.168.44.100' } as const;
type Name = keyof typeof addresses;

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 'prometheus'] as const;
const STORY_MS = 600_000;
const patience = { timeoutMs: 180_000, everyMs: 2000 };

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

  /** Runs a line that must succeed. */
  async function done(host: Name, line: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await hosts.run(host, standIns + line, input);
    expect(code, `${host}: ${line}\n${stdout}${stderr}\n${hosts.logs(host)}`).toBe(0);
    return stdout;
  }
  const save = (path: string, text: string) =>
    done('monitor', `cat >/etc/prometheus/${path}`, text);
  const type = async (lines: readonly TypedLine<Name>[] = []): Promise<void> => {
    for (const { host, command } of lines) {
      const printed = await done(host, command);
      if (command.includes('geo token')) await save(`${host}.token`, printed);
      if (command.includes('openssl')) await save(`${host}.pem`, printed);
    }
  };
  const query = async (expr: string): Promise<readonly string[]> => {
    const rows = await done('monitor', `promtool query instant http://localhost:9090 '${expr}'`);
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
      patience,
    );

  beforeAll(async () => {
    hosts = await makeHosts(addresses, [...hostNames, 'monitor']);
    const [first = 'cluster1-node1', ...others] = hostNames;
    for (const host of hostNames) {
      hosts.write(host, 'etc-systemd-system/booth@.service', unitFile('booth@.service'));
      await done(host, 'ln -sf /usr/local/sbin/geo /usr/sbin/geo');
    }
    const members = 'sites 192.168.11.100 192.168.22.100 arbitrators 192.168.99.100';
    await done(first, `geo booth setup ${members} tickets db expire=20 timeout=1 retries=3`);
    const invitations = (await done(first, `geo invite ${others.join(' ')}`)).trim();
    for (const [index, line] of invitations.split('\n').entries())
      await done(others[index] ?? first, line);
    // A ticket without resources is unprotected, which raises an alert.
    for (const site of hostNames.slice(0, 2)) await done(site, TIE_DUMMY);
    await done(first, 'geo grant db');
    await waitUntil(
      'the ticket to be protected',
      () => done(first, 'geo status --check'),
      patience,
    );
  }, STORY_MS);
  afterAll(() => hosts.dispose(), STORY_MS);

  test(
    'sends a mail, and knows every member and every ticket',
    async () => {
      const [metrics, alerts] = monitoring;
      const serve = 'server=$(cat); setsid node -e "$server" >/run/mail 2>&1 </dev/null &';
      await done('monitor', serve, mailServer);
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
      await waitUntil(
        'a mail',
        async () => (await done('monitor', 'cat /run/mail')).includes('Subject: [FIRING:1] Test'),
        patience,
      );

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
    },
    STORY_MS,
  );

  test('hands its metrics to the node exporter', async () => {
    const [, , lines = []] = monitoring;
    const folder = '/var/lib/prometheus/node-exporter';
    await done('cluster1-node1', `mkdir -p /etc/cron.d ${folder}`);
    await type(lines.filter(({ host }) => host === 'cluster1-node1'));
    const command = await done('cluster1-node1', "sed 's/^[* ]*root //' /etc/cron.d/geobooth");
    await done('cluster1-node1', `env -i PATH=/usr/bin:/bin sh -c '${command.trim()}'`);
    expect(await done('cluster1-node1', `cat ${folder}/*.prom`)).toContain(
      '\ngeobooth_ticket_held{',
    );
  });
});
