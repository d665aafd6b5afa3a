// Runs many command lines of built programs one after the other in this one process, which takes a tenth of the time
// that as many processes take: on standard input { folder, files, lines }, on descriptor 3 a line of JSON for each answer.
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import vm from 'node:vm';

const { folder, files, lines, place = '.' } = JSON.parse(fs.readFileSync(0, 'utf8'));
const { writeSync } = fs;
let answered = 0;
let said = { 1: '', 2: '' };

/** Programs write with this, so that a reader that is slow loses nothing. */
fs.writeSync = (file, data, ...rest) => {
  if (file !== 1 && file !== 2) return writeSync(file, data, ...rest);
  said[file] += Buffer.from(data).toString('utf8');
  return Buffer.byteLength(data);
};

/** Not allowed to programs that may write in one folder only. Files are made with their modes, which is what counts. */
fs.fchmodSync = () => undefined;
fs.fchownSync = () => undefined;
fs.fsyncSync = () => undefined;
const handle = await fs.promises.open(process.execPath);
Object.getPrototypeOf(handle).chmod = () => Promise.resolve();
Object.getPrototypeOf(handle).chown = () => Promise.resolve();
await handle.close();
syncBuiltinESMExports();

/** What a program compiles is kept from line to line: reading and compiling it again would take most of the time. */
const compiled = new Map();

/** Starts a program again, as a process of its own would. */
function start(program) {
  if (!compiled.has(program)) {
    const names = ['exports', 'require', 'module', '__filename', '__dirname'];
    const text = fs.readFileSync(program, 'utf8');
    compiled.set(program, vm.compileFunction(text, names, { filename: program }));
  }
  const main = compiled.get(program);
  const module = { exports: {} };
  main(module.exports, createRequire(program), module, program, dirname(program));
}

/** Every line finds the same files, whatever the one before has done to them. */
function restoreFiles() {
  for (const name of fs.readdirSync(folder)) {
    fs.rmSync(join(folder, name), { recursive: true, force: true });
  }
  for (const [name, { text, mode }] of Object.entries(files)) {
    const path = join(folder, name);
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, text);
    fs.chmodSync(path, mode);
  }
}

let isRunning = false;
function nextLine() {
  if (isRunning) {
    const answer = { exit: process.exitCode ?? 0, out: said[1], err: said[2] };
    writeSync(3, `${JSON.stringify(answer)}\n`);
    answered += 1;
  }
  const line = lines[answered];
  process.exitCode = undefined;
  isRunning = line !== undefined;
  if (!isRunning) {
    process.off('beforeExit', nextLine);
    return;
  }
  said = { 1: '', 2: '' };
  if (files !== null) restoreFiles();
  const [program, ...words] = line;
  setImmediate(() => {
    process.argv = [process.argv[0], program, ...words];
    start(program);
  });
}
process.chdir(join(folder, place));
process.on('beforeExit', nextLine);
