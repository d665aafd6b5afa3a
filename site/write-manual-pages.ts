/** Run by the build: writes the manual pages to the folders in which `man` looks for them. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { geo } from './geo-with-kinds.ts';
import { version } from '../core/base/version.ts';
import { manualPages } from '../core/cli/geo/manual/manual-pages.ts';

const [folder = 'man'] = process.argv.slice(2);
for (const [name, text] of manualPages(geo, version)) {
  const section = join(folder, `man${name.at(-1) ?? ''}`);
  mkdirSync(section, { recursive: true });
  writeFileSync(join(section, name), text);
}
