/** The advice for a witness. Its store is Azurite, whose probe is quick, and whose tokens can expire. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { instantOf } from '../../../core/base/instant.ts';
import { parseConfig } from '../../../core/ring/config/parse.ts';
import {
  firstMemory,
  memoryText,
  readMemory,
  withChanges,
  type WitnessMemory,
} from '../../../core/ring/witness/memory.ts';
import type { Lab } from '../../lab/lab.ts';
import { ACCOUNT, azuriteLine, sasToken } from '../../lab/object-stores.ts';
import { buildRing } from '../../lab/ring.ts';
import { PATIENCE, untilSaid } from '../../lab/until.ts';
import { storePrograms } from '../../support/machine.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { addresses, installedHosts, sites } from '../chapter/hosts.ts';
import { CREATE, TIMES } from '../chapter/service-ring.ts';
import {
  type HostedStore,
  hostStore,
  shellLine,
  STORE_HOST,
  STORE_URL,
} from '../chapter/store-host.ts';
import { type AdviceLab, declareTable, type Situation, untilUpOnce } from './advice-table.ts';
import { CONF, serviceLabOf, setClock } from './service-lab.ts';

const CONTAINER = `http://${addresses[STORE_HOST]}:10000/${ACCOUNT}/ring`;
const SETTINGS = '/etc/booth/booth.witness';
const DAY_MS = 86_400_000;
const token = (days = 90, rights = 'rcwd') => sasToken(rights, Date.now() + days * DAY_MS);
let objects = 0;
const objectUrl = (number = objects) => `${CONTAINER}/witness${number}`;

function credentials(hosts: Lab): string {
  const path = join(hosts.folderOf(STORE_HOST), 'azure.ini');
  writeFileSync(path, `sas_token = ${token()}\n`, { mode: 0o600 });
  return path;
}

const request = (hosts: Lab, method: string, body?: string) =>
  hosts.say(
    STORE_HOST,
    `curl -sSf -X ${method} -H 'x-ms-blob-type: BlockBlob' ${body === undefined ? '' : '--data-binary @-'} '${objectUrl()}?${token()}'`,
    body,
  );

async function witnessLab(register: (hosts: Lab) => void): Promise<AdviceLab> {
  const hosts = await installedHosts();
  register(hosts);
  const store = azuriteLine({ folder: '', address: addresses[STORE_HOST], port: 10_000 });
  await hosts.say(STORE_HOST, `${shellLine(store)} >/dev/null 2>&1 </dev/null &`);
  await buildRing(hosts, { sites, tickets: `db ${TIMES}` });
  const create = `curl -sSf -X PUT -d '' '${CONTAINER}?restype=container&${token()}'`;
  await untilSaid(hosts, STORE_HOST, create);
  await hosts.say(
    sites[0],
    `geo booth witness add ${objectUrl()} --credentials ${credentials(hosts)}`,
  );
  await Promise.all(sites.map((site) => hosts.say(site, CREATE)));
  await hosts.say(sites[0], 'geo grant db -w');
  return serviceLabOf(hosts, sites);
}

const setToken = ({ say }: Situation, text: string) =>
  Promise.all(
    sites.map((site) =>
      say(
        site,
        `sed -i 's|^sas_token = .*|sas_token = ${text.replaceAll('&', '\\&')}|' ${SETTINGS}`,
      ),
    ),
  );

const newCredentials = ({ hosts }: Situation) => ({
  fill: { FILE: credentials(hosts), URL: objectUrl() },
});

const newObject = ({ hosts }: Situation) => ({
  fill: { FILE: credentials(hosts), 'NEW-URL': objectUrl(objects + 1) },
  restore: () => Promise.resolve((objects += 1)),
});

/** The object as a later write would leave it. No site writes as often meanwhile. */
async function changedObject(
  { hosts }: Situation,
  change: (memory: WitnessMemory) => WitnessMemory,
): Promise<string> {
  const text = await request(hosts, 'GET');
  const { witness, location, serial } = JSON.parse(text);
  const read = readMemory({ text, location }, { witness, answeredAt: instantOf(0), known: null });
  if (!read.ok) throw new Error(read.error.message);
  return memoryText(change({ ...read.value, serial: serial + 1000 }));
}

/** Only a ring that loses four members can leave its witness so far behind, so this writes the list that such a witness has. */
async function outdateWitness(ring: Situation): Promise<void> {
  const gone = [1, 2, 3, 4].map((last) => `arbitrator = 192.168.55.${last}\n`).join('');
  const text = `${gone}${await ring.say(ring.holder, `cat ${CONF}`)}\n`;
  const { config } = parseConfig(Buffer.from(text), { path: CONF, resolve: () => null });
  const object = await changedObject(ring, (memory) => {
    const members = firstMemory(memory, config.members).members.value;
    return withChanges(memory, { tickets: new Map(), members }, instantOf(0));
  });
  await request(ring.hosts, 'PUT', object);
}

/** `witness add` refuses SeaweedFS 4.09, so the object and the settings are changed as if the store had been downgraded. */
async function useUnsafeStore(ring: Situation): Promise<HostedStore> {
  const store = await hostStore(ring.hosts, storePrograms.oldSeaweed);
  const location = `${STORE_URL}/old`;
  await store.request('PUT', 'old', await changedObject(ring, (one) => ({ ...one, location })));
  const edit = `sed -i -e 's|^url = .*|url = ${location}|' -e '/^sas_token/{r ${store.credentials}' -e 'd}' ${SETTINGS}`;
  await Promise.all(sites.map((site) => ring.say(site, edit)));
  return store;
}

declareTable(['object-stores', 'faketime'], 'the advice for a witness', witnessLab, {
  'one site lacks the settings': ({ say, standby }) => ({
    problem: 'witness-unset',
    runs: 'geo booth witness update',
    provoke: () => say(standby, `rm ${SETTINGS}`),
  }),
  'the doctor of a site finds that it lacks the settings': ({ say, holder, standby }) => ({
    problem: 'witness',
    runs: 'geo booth witness update',
    source: 'doctor',
    at: standby,
    described: holder,
    provoke: () => say(standby, `rm ${SETTINGS}`),
  }),
  'all sites lack the settings': (ring) => ({
    problem: 'witness-unset',
    runs: 'geo booth witness update URL',
    provoke: () => Promise.all(sites.map((site) => ring.say(site, `rm ${SETTINGS}`))),
    ...newCredentials(ring),
  }),
  'the store refuses the token': (ring) => ({
    problem: 'witness-denied',
    runs: 'geo booth witness update',
    provoke: () => setToken(ring, token().replace(/sig=.{4}/, 'sig=AAAA')),
    ...newCredentials(ring),
  }),
  'the token expires soon': (ring) => ({
    problem: 'witness-expiring',
    runs: 'geo booth witness update',
    provoke: () => setToken(ring, token(1)),
    ...newCredentials(ring),
  }),
  'the token has expired': (ring) => ({
    problem: 'witness-expired',
    runs: 'geo booth witness update',
    provoke: () => setToken(ring, token(-1)),
    ...newCredentials(ring),
  }),
  'the object was deleted': (ring) => ({
    problem: 'witness-deleted',
    runs: 'geo booth witness add',
    provoke: () => request(ring.hosts, 'DELETE'),
    ...newObject(ring),
  }),
  'the object was overwritten': (ring) => ({
    problem: 'witness-garbled',
    runs: 'geo booth witness add',
    provoke: () => request(ring.hosts, 'PUT', '{"some":"thing"}'),
    ...newObject(ring),
  }),
  'the object was restored to an older version': (ring) => ({
    problem: 'witness-restored',
    runs: 'geo booth witness add',
    provoke: async () => {
      const old = await request(ring.hosts, 'GET');
      await waitUntil(
        'a renewal',
        async () => (await request(ring.hosts, 'GET')) !== old,
        PATIENCE,
      );
      await request(ring.hosts, 'PUT', old);
    },
    ...newObject(ring),
  }),
  'the witness has missed changes of the members': (ring) => ({
    problem: 'witness-outdated',
    runs: 'geo booth witness add',
    provoke: () => outdateWitness(ring),
    ...newObject(ring),
  }),
  'the store accepts racing writes': (ring) => {
    let unsafe: HostedStore;
    return {
      problem: 'witness-unsafe',
      runs: 'geo booth witness add',
      provoke: async () => (unsafe = await useUnsafeStore(ring)),
      ...newObject(ring),
      restore: async () => {
        objects += 1;
        await unsafe.remove();
      },
    };
  },
  'the store is reached without TLS, and the next one refuses the time of a site': (ring) => ({
    problem: 'witness-unencrypted',
    runs: 'geo booth witness add',
    source: 'doctor',
    provoke: () => hostStore(ring.hosts),
    fill: {
      'HTTPS-URL': `${STORE_URL}/ring`,
      FILE: join(ring.hosts.folderOf(STORE_HOST), 'witness.ini'),
    },
    // Unlike Azurite, SeaweedFS checks the time of a request.
    restore: async () => {
      await setClock(ring, ring.standby, 1200);
      await ring.follow(ring.standby, { problem: 'witness-clock', runs: 'chronyc' });
      await untilUpOnce(ring, sites, true);
    },
    changesRing: true,
  }),
});
