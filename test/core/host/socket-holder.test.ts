import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAddress } from '../../../core/base/address.ts';
import { findStoppedListener } from '../../../core/host/socket-holder.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

const program = `
const { createServer } = require('node:net');
createServer().listen(process.argv[1], () =>
  createServer().listen(0, '127.0.0.3', function () {
    const { port } = this.address();
    createServer().listen(port, '::1', () => console.log(port));
  }));
`;

describeWith(['linux', 'ipv6'], 'who listens at a socket', () => {
  test('is named if it is stopped, and only for its own addresses', async () => {
    const folder = await folderForThisTest('listener');
    const path = join(folder.path, 'socket');
    const child = spawn(process.execPath, ['-e', program, path], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    try {
      const [line] = (await once(child.stdout, 'data')) as [Buffer];
      const at = (text: string) => {
        const address = parseAddress(text);
        if (address === null) throw new Error(`${text} is an address`);
        return { address, port: Number(line.toString()) };
      };
      const places = [{ path }, at('127.0.0.3'), at('::1')];
      expect(places.map(findStoppedListener)).toEqual([null, null, null]);
      child.kill('SIGSTOP');
      await waitUntil('it to be stopped', () => findStoppedListener({ path }) === child.pid);
      expect(places.map(findStoppedListener)).toEqual([child.pid, child.pid, child.pid]);
      expect([at('127.0.0.4'), at('::2')].map(findStoppedListener)).toEqual([null, null]);
    } finally {
      child.kill('SIGKILL');
    }
  });
});
