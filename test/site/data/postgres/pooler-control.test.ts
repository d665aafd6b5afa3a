import { expect, test } from 'vitest';
import { noPoolers, pendingClients } from '../../../../site/data/postgres/decide/poolers.ts';
import { poolerName } from '../../../../site/data/postgres/documents/poolers.ts';
import { controlPoolers, newPoolerControl } from '../../../../site/data/postgres/poolers/tend.ts';
import { freePort } from '../../../support/free-port.ts';

test('a move does not wait for a pooler that has ended before this site could release it', async () => {
  const [host, ignore] = ['127.0.0.1', () => undefined];
  const pooler = {
    host,
    port: await freePort(host),
    user: 'admin',
    password: 'secret',
    databases: [],
  };
  const control = newPoolerControl({ isPresent: false, owner: { uid: 0, gid: 0 } }, ignore, ignore);
  const resumed = [poolerName(pooler)];
  const pause = { serial: 1, purpose: 'move', run: 'old', isOver: true, settled: [], resumed };
  control.record = { ...noPoolers, poolers: [pooler], paused: [pooler], pause, leadsTo: {} };
  const ring = { self: { address: 'a' }, others: [], holder: null, token: 1 };
  const facts = { epochMs: 0, run: 'new', ring, isOpenPrimary: true, host: null, holdFor: null };
  const step = () => {
    controlPoolers(control, facts);
    return pendingClients({ ring, server: null, poolers: control.record });
  };
  expect(step()).toHaveProperty('pendingClients');
  await expect.poll(step).toEqual({});
  expect(control.record.paused).toEqual([pooler]);
});
