// node install-node.mjs FOLDER: puts the pinned Node for this machine into FOLDER, for the tests and the Containerfile.
import { existsSync, readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { pinnedRuntime } from './runtime.mjs';
import { fail } from './tools.mjs';

const [folder, ...more] = process.argv.slice(2);
if (folder === undefined || folder.startsWith('-') || more.length > 0)
  fail('usage: node core/packaging/package/install-node.mjs FOLDER');
const arch = { x64: 'amd64', arm64: 'arm64' }[process.arch];
if (arch === undefined) fail(`no Node is pinned for the architecture ${process.arch}`);
// The folder is replaced as a whole.
const names = existsSync(folder) ? readdirSync(folder) : [];
if (names.length > 0 && !/^LICENSE (?:lib )?node$/.test(names.sort().join(' ')))
  fail(`${folder} contains other files than a Node; name a new folder`);

process.umask(0o022);
pinnedRuntime(arch, { folder: resolve(folder) });
