/** Every route and request needs a row in the table of docs/security.md. test/smoke/rights.test.ts tries them. */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { buildApp } from '../../../core/daemon/http/app.ts';
import { KeeperRequest } from '../../../core/ring/member/keeper-requests.ts';
import { rightsTable, routeName } from '../../smoke/rights-table.ts';
import { apiWorld } from '../daemon/http/api-world.ts';

const listed = rightsTable().rows.flatMap(({ requests }) => requests);
const isRoute = (request: string) => /^[A-Z]+ \/\S*$/.test(request);

test('the table has each route that a daemon serves, once', async () => {
  const [world, served] = [apiWorld(), [] as string[]];
  const app = await buildApp(world.api, {
    prepare: async (bare) =>
      void bare.addHook('onRoute', ({ method, url }) => {
        if (method !== 'HEAD') served.push(routeName(String(method), url));
      }),
  });
  onTestFinished(() => app.close().finally(world.close));
  expect(listed.filter(isRoute).toSorted()).toEqual(served.toSorted());
});

test("the table has each request of the ring's port, and each part of a keeper's request, once", () => {
  const between = (file: string, from: string, until: string) =>
    readFileSync(`core/ring/wire/${file}`, 'utf8').split(from)[1]?.split(until)[0] ?? '';
  const types = [
    between('message.ts', 'export type ClientRequest =', '\n\n'),
    between('extended-requests.ts', 'export type RequestContent =', 'const NAMES'),
  ].join();
  const commands = [...types.matchAll(/command: ((?:'[\w-]+'(?: \| )?)+)/g)].flatMap(
    ([, names = '']) => names.split('|').map((name) => name.replaceAll(/[' ]/g, '')),
  );
  const parts = Object.keys(KeeperRequest.properties).map((part) => `keeper ${part}`);
  const expected = [...new Set(commands), ...parts].filter((one) => one !== 'keeper ticket');
  expect(listed.filter((one) => /^[a-z]/.test(one)).toSorted()).toEqual(expected.toSorted());
});
