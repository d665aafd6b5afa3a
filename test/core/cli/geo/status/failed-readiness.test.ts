/** Status says why it shows less than usual if the daemon lists its tickets but fails to judge them. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { localSocketIn } from '../../../../../core/client/here/member-and-key.ts';
import { makeTemporaryDirectory } from '../../../../support/temporary-directory.ts';
import { knowledgeOf } from '../../../ring/view/knowledge.ts';
import { geoText } from '../run-geo.ts';

test.each([
  [500, { code: 'api-failed', message: 'an internal error' }, 'an internal error'],
  [200, { tickets: 'none' }, 'does not understand its answer'],
])('the answer %i %j leads to a warning', async (status, body, words) => {
  const folder = await makeTemporaryDirectory('failed-readiness');
  const server = createServer(({ url }, response) => {
    const isReadiness = url === '/readiness';
    response
      .writeHead(isReadiness ? status : 200)
      .end(JSON.stringify(isReadiness ? body : knowledgeOf().ring));
  });
  onTestFinished(async () => {
    await new Promise((resolve) => server.close(resolve));
    await folder.remove();
  });
  await new Promise<void>((resolve) => server.listen(localSocketIn(folder.path), resolve));
  const config = join(folder.path, 'ring.conf');
  writeFileSync(config, 'site = 127.0.0.1\nticket = "T"\nmode = manual\n');
  writeFileSync(
    join(folder.path, 'ring.local.conf'),
    `cluster = none\nstate-dir = ${folder.path}\n`,
  );
  const { text } = await geoText(['status', '-c', config]);
  expect(text).toContain('unknown whether its resources run');
  expect(text).toContain(words);
});
