import { expect, test } from 'vitest';
import { killObstacle } from '../../../site/io/agent/unit-kill.ts';
import { unitOf } from '../../../site/io/kill/find-processes.ts';

const plain = {
  Id: 'web.service',
  Type: 'simple',
  Restart: 'no',
  ExecStart: '{ path=/usr/sbin/nginx ; }',
};
const obstacleWith = (values: object) =>
  killObstacle(new Map(Object.entries({ ...plain, ...values })));

test('a plain service can be killed', () => {
  expect(obstacleWith({})).toBeNull();
});

test.each([
  { Id: 'data.mount' },
  { Type: 'oneshot' },
  { Restart: 'always' },
  { TriggeredBy: 'web.socket' },
  { UpheldBy: 'all.target' },
  { OnFailure: 'revive@web.service' },
  { ExecStopPost: '/bin/umount' },
  { PAMName: 'login' },
  { ExecStart: 'bash -c "podman run web"' },
  { ExecStart: 'cd /app;docker compose up' },
  { ExecStart: '{ path=/usr/bin/docker ; }' },
])('a kill would not stop a unit with %j', (values) => {
  expect(obstacleWith(values)).not.toBeNull();
});

test.each([
  ['0::/system.slice/web.service', 'web.service'],
  ['0::/system.slice/system-db.slice/db@1.service/workers', 'db@1.service'],
  ['1:name=systemd:/\n0::/system.slice/_cpu.service', 'cpu.service'],
  ['0::/user.slice/user-1.slice/user@1.service/app.slice/web.service', 'user@1.service'],
  ['0::/machine.slice/box.scope/system.slice/web.service', 'box.scope'],
])('a process in %j belongs to %s', (groups, unit) => {
  expect(unitOf(groups, '0::/init.scope')).toBe(unit);
});

test.each([
  ['1:name=systemd:/box/init.scope\n0::/', 'web.service'],
  ['1:name=systemd:/\n0::/', undefined],
])('the hierarchy is that in which process 1 has its scope: %j', (ofManager, unit) => {
  expect(unitOf('1:name=systemd:/box/system.slice/web.service\n0::/', ofManager)).toBe(unit);
});
