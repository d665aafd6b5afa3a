/** What the recorded rings go through: the commands of an operator, restarts and network outages. */
import { hostNames } from '../lab/booth-ring.ts';
import type { RingScenario, Stage } from './record-ring.ts';

const ticket = (name: string, ...more: readonly string[]): readonly string[] => [
  `ticket = "${name}"`,
  'expire = 10',
  'timeout = 1',
  'retries = 3',
  ...more,
];

async function listEverywhere(ring: Stage): Promise<void> {
  for (const name of hostNames) await ring.run(name, 'booth list');
}

async function grantAndRevoke(ring: Stage): Promise<void> {
  await ring.run('site1', 'booth list');
  await ring.run('site1', 'booth revoke web');
  await ring.until('Ack. UpdE', () => ring.run('site1', 'booth grant -w web'));
  await listEverywhere(ring);
  await ring.run('site2', 'booth grant web');
  await ring.until('Ack. UpdE');
  await ring.run('site2', 'booth revoke -w web');
  await listEverywhere(ring);
  for (const name of hostNames) await ring.run(name, 'booth peers');
}

async function attributesAndErrors(ring: Stage): Promise<void> {
  for (const command of [
    'booth grant missing',
    'booth revoke missing',
    'booth grant db',
    'geostore list -t db',
    'geostore get -t db replica',
    'geostore set -t db replica current',
    'geostore set -t db city Zürich',
    'geostore get -t db city',
    'geostore list -t db',
    'booth grant -C db',
    'booth revoke db',
    'geostore delete -t db city',
    'geostore delete -t db city',
    'geostore get -t missing city',
  ] as const)
    await ring.run('site1', command);
}

async function failingHandler(ring: Stage): Promise<void> {
  await ring.until('Ack. UpdE', () => ring.run('site1', 'booth grant -w checked'));
  await ring.until('RVot Spdn', () => ring.lab.host('site1').writeConfiguration('unhealthy', ''));
  await ring.until('Ack. UpdE');
  await ring.run('site2', 'booth revoke -w checked');
  await ring.run('site1', 'booth grant -w checked');
}

async function outages(ring: Stage): Promise<void> {
  await ring.lab.network.cut('site2', ['site1', 'arbitrator']);
  await ring.run('site1', 'booth grant web');
  await ring.run('site1', 'booth list');
  await ring.until('Ack. UpdE', () => ring.lab.network.heal());
  await ring.until('RVot Racq', () => ring.restart('site1'));
  await ring.until('Ack. UpdE');
  await ring.until('RJC! RVot TVld', () => ring.lab.network.cut('site2', ['site1']));
  await ring.until('RVot TLst', () => ring.lab.network.cut('site1', ['arbitrator']));
  await ring.until('Ack. UpdE');
  await listEverywhere(ring);
  await ring.until('Ack. UpdE', () => ring.lab.network.heal());
  await listEverywhere(ring);
  await ring.run('site2', 'booth peers');
}

async function missedRevoke(ring: Stage): Promise<void> {
  await ring.until('Ack. UpdE', () => ring.run('site1', 'booth grant -F -w web'));
  await ring.lab.network.cut('site2', ['site1']);
  await ring.until('RJC! RVot Outd', () => ring.run('site1', 'booth revoke web'));
  await ring.lab.network.cut('site1', ['arbitrator']);
  // Without a quorum the first client gives up, and the second finds an election in progress.
  await ring.run('site1', 'booth grant checked');
  await ring.run('site1', 'booth grant checked');
}

async function manualGrantedTwice(ring: Stage): Promise<void> {
  await ring.lab.network.cutOneWay('site1', 'site2');
  await ring.run('site1', 'booth grant -F by-hand');
  await listEverywhere(ring);
  await ring.run('site2', 'booth grant -F by-hand');
  await listEverywhere(ring);
}

async function otherKeys(ring: Stage): Promise<void> {
  await ring.run('site1', 'booth list', 'text');
  await ring.run('site1', 'booth grant web', 'text');
  await ring.run('site1', 'booth list', null);
  await ring.run('site1', 'booth list');
}

const lines = [
  ...ticket('web'),
  ...ticket('db', 'attr-prereq = manual replica eq current'),
  ...ticket('checked', 'before-acquire-handler = /usr/bin/test ! -e /etc/booth/unhealthy'),
  ...ticket('by-hand', 'mode = manual'),
];

async function everyday(ring: Stage): Promise<void> {
  await grantAndRevoke(ring);
  await attributesAndErrors(ring);
  await failingHandler(ring);
  await manualGrantedTwice(ring);
}

export const scenarios: readonly RingScenario[] = [
  ...(['text', null] as const).flatMap((key) => {
    const suffix = key === null ? 'without a key' : 'with a key';
    return [
      { name: `commands ${suffix}`, key, lines, play: everyday },
      { name: `outages ${suffix}`, key, lines: ticket('web'), play: outages },
      {
        name: `a missed revoke ${suffix}`,
        key,
        lines: [...ticket('web'), ...ticket('checked')],
        play: missedRevoke,
      },
    ];
  }),
  {
    name: 'milliseconds',
    key: 'padded',
    lines: ['ticket = "web"', 'expire = 7250ms', 'timeout = 750ms', 'retries = 3'],
    play: grantAndRevoke,
  },
  {
    name: 'an absent IPv6 member',
    key: 'binary',
    lines: ['arbitrator = fd77::4', ...ticket('web')],
    play: (ring) => ring.run('site1', 'booth peers'),
  },
  { name: 'clients with another key', key: 'longest', lines: ticket('web'), play: otherKeys },
];
