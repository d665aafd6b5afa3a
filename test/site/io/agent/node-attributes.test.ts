import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type {
  NodeAttribute,
  OperationOutcome,
} from '../../../../core/cluster/transition/operation.ts';
import { type AgentFolders, usualFolders } from '../../../../core/host/agent-folders.ts';
import { agentRuns } from '../../../../site/io/agent/agent-runs.ts';
import { openAttributeStore } from '../../../../site/io/agent/node-attributes.ts';
import { describeWith } from '../../../support/requirements.ts';
import { foldersIn, installOcf, operationOf, type OperationChanges } from '../agents-on-disk.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('node-attributes');
let folders: AgentFolders;

beforeEach(() => {
  folders = foldersIn(folder.path);
});

/** Runs actions of one agent, one after the other, as the daemon does. */
async function runAll(
  type: string,
  actions: readonly string[],
  changes: OperationChanges = {},
): Promise<readonly OperationOutcome[]> {
  const stateDir = join(folder.path, 'state');
  const runs = agentRuns(stateDir, folders, { folders: [] });
  const outcomes: OperationOutcome[] = [];
  for (const [index, action] of actions.entries()) {
    const outcome = await new Promise<OperationOutcome>((done) => {
      runs.start(index + 1, operationOf(type, action, changes), done);
    });
    outcomes.push(outcome);
  }
  return outcomes;
}

/** The attributes that a script sets, and its output. */
async function say(
  script: string,
): Promise<{ readonly said: readonly NodeAttribute[]; readonly output: string }> {
  installOcf(folders, 'says', script);
  const [outcome] = await runAll('says', ['monitor']);
  return { said: outcome?.attributes ?? [], output: outcome?.output ?? '' };
}

describe('what agents say of their host', () => {
  it.each([
    ['crm_attribute --promotion -v 5', 'master-web', '5'],
    ['"$HA_SBIN_DIR"/crm_attribute -p -v 10', 'master-web', '10'],
    ['crm_attribute --promotion=db -v 7', 'master-db', '7'],
    ['crm_attribute -p db -v 8', 'master-db', '8'],
    ['crm_master -l reboot -v 100', 'master-web', '100'],
    ['crm_master -Q -l reboot -v -INFINITY', 'master-web', '-INFINITY'],
    [
      'crm_attribute -N alpha -l reboot --name=pgsql-status --update "HS:sync x=y"',
      'pgsql-status',
      'HS:sync x=y',
    ],
    ['attrd_updater -n pingd -U 1000 -d 5s', 'pingd', '1000'],
    ['attrd_updater -p --name "#health-cpu" --node alpha --update red', '#health-cpu', 'red'],
    ['attrd_updater -n pingd -B 7 -d 5s', 'pingd', '7'],
    ['crm_attribute --promotion -D', 'master-web', null],
    ['crm_master -D -l reboot', 'master-web', null],
    ['attrd_updater -D -n pingd -d 5s', 'pingd', null],
  ])('%s', async (line, name, value) => {
    expect((await say(`${line} || exit 1`)).said).toEqual([{ name, value }]);
  });

  it('is kept for their own questions', async () => {
    const { output, said } = await say(
      `crm_attribute -n a -v 'one two'
       crm_attribute -n a -G -q
       crm_attribute --name a --query
       attrd_updater -n a -Q
       crm_attribute -n missing -G -q -d 7
       crm_attribute -n missing -G -q 2>/dev/null; echo "exit code $?"
       crm_master -v 3; crm_master -G -Q; crm_master -D; crm_master -G -Q 2>/dev/null; echo "exit code $?"
       crm_node -n; crm_node -i`,
    );
    expect(output.split('\n')).toEqual([
      'one two',
      'scope=status  name=a value=one two',
      'name="a" host="alpha" value="one two"',
      '7',
      'exit code 105',
      '3',
      'exit code 105',
      'alpha',
      '1',
    ]);
    expect(said).toEqual([
      { name: 'a', value: 'one two' },
      { name: 'master-web', value: '3' },
      { name: 'master-web', value: null },
    ]);
  });

  it.each([
    'crm_attribute -v 5',
    'crm_attribute -n ../../x -v 5',
    'crm_attribute -n .x -v 5',
    'crm_attribute -t crm_config -n no-quorum-policy -v stop',
    'crm_attribute --wipe',
    'crm_attribute -n a -v "two\nlines"',
    'crm_node --remove alpha',
  ])('is nothing with %j', async (line) => {
    const { said, output } = await say(`${line}; echo "exit code $?"`);
    expect(said).toEqual([]);
    expect(output).toContain('exit code 64');
  });

  it('is of the operation alone, and without one nobody is heard', async () => {
    installOcf(folders, 'counts', 'crm_attribute -n at -v "$1"');
    const outcomes = await runAll('counts', ['start', 'monitor', 'stop']);
    expect(outcomes.map(({ attributes }) => attributes)).toEqual(
      ['start', 'monitor', 'stop'].map((value) => [{ name: 'at', value }]),
    );
    const kept = readdirSync(folders.runtime).map((name) => join(folders.runtime, name));
    expect(kept.map((path) => readdirSync(join(path, 'notes')))).toEqual([[]]);
    const { output } = await say(
      'GEOBOOTH_ATTRIBUTES= crm_attribute -n a -v 1 2>&1; echo "exit code $?"',
    );
    expect(output).toBe(
      'crm_attribute: only agents that geobooth runs may call this\nexit code 102',
    );
  });

  it('is bounded', async () => {
    installOcf(
      folders,
      'floods',
      'for i in $(seq 300); do echo "a$i=1" >>"$GEOBOOTH_ATTRIBUTE_CHANGES"; done; head -c 5000 /dev/zero | tr "\\0" x >>"$GEOBOOTH_ATTRIBUTE_CHANGES"',
    );
    const [outcome] = await runAll('floods', ['monitor']);
    expect(outcome?.attributes).toHaveLength(200);
  });

  it('keeps a promotion score for the next daemon, as long as the resource runs', async () => {
    installOcf(folders, 'scores', '[ "$1" = start ] && crm_master -v 5; exit "$OCF_RESKEY_code"');
    // Each call is another daemon.
    const saidBy = async (action: string, code: string) =>
      (await runAll('scores', [action], { parameters: { code } }))[0]?.attributes;
    await saidBy('start', '0');
    for (const code of ['0', '8'])
      expect(await saidBy('monitor', code)).toEqual([{ name: 'master-web', value: '5' }]);
    expect(await saidBy('monitor', '7')).toEqual([{ name: 'master-web', value: null }]);
    expect(await saidBy('monitor', '0')).toBeUndefined();
  });

  it('is forgotten when the next daemon starts; nothing is heard where nothing can be kept', () => {
    const listen = () => {
      const store = openAttributeStore(folder.path, folders);
      return { store, ...store.listen(operationOf('x', 'start')) };
    };
    const values = listen().operation.environment['GEOBOOTH_ATTRIBUTES'] ?? '';
    writeFileSync(join(values, 'pingd'), '1');
    const next = listen();
    expect(readdirSync(values)).toEqual([]);
    next.store.close();
    expect(readdirSync(folders.runtime)).toEqual([]);
    rmSync(folders.runtime, { recursive: true });
    writeFileSync(folders.runtime, 'a file');
    const deaf = listen();
    expect(deaf.operation.environment).not.toHaveProperty('HA_SBIN_DIR');
    expect(deaf.take({ status: 'done', returnCode: 0 })).toEqual([]);
    deaf.store.close();
  });
});

describeWith(['linux', 'ocf-agents'], 'promotion scores of ocf:pacemaker:Stateful', () => {
  it('are heard when it is started, promoted, demoted and stopped', async () => {
    const state = join(folder.path, 'stateful');
    folders = { ...folders, ocfRoot: usualFolders.ocfRoot };
    const outcomes = await runAll('Stateful', ['start', 'promote', 'demote', 'stop'], {
      provider: 'pacemaker',
      parameters: { state },
    });
    expect(outcomes.map(({ returnCode }) => returnCode)).toEqual([0, 0, 0, 0]);
    expect(outcomes.flatMap(({ attributes }) => attributes?.map(({ value }) => value))).toEqual([
      '5',
      '10',
      '5',
      null,
    ]);
    expect(existsSync(state)).toBe(false);
  });
});
