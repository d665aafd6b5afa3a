// Installs what the gate or the search needs, and builds the programs for the Node that ships.
import { spawnSync } from 'node:child_process';

export const pathWith = (folder) => ({ PATH: `${folder}:${process.env.PATH}` });
export const onShippedNode = pathWith('/opt/geobooth-node');

function run(command, env) {
  const [program, ...args] = command;
  const options = { stdio: ['ignore', 'inherit', 'inherit'], env: { ...process.env, ...env } };
  if (spawnSync(program, args, options).status !== 0)
    throw new Error(`"${command.join(' ')}" has failed. Remove the cause, and start again.`);
}

export const install = (groups) => run(['.ci/install', ...new Set(['node', ...groups])]);

/** It does nothing if they are up to date. */
export const build = () => run(['node', '.ci/set-up.mjs'], onShippedNode);
