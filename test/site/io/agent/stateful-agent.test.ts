// A promotable agent of Pacemaker's, action by action.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { agentEnvironment } from '../../../../core/cluster/transition/agent-environment.ts';
import type { NotifyCall } from '../../../../core/cluster/scheduler/notification.ts';
import type { CloneCall } from '../../../../core/cluster/transition/clone-environment.ts';
import {
  type OperationRequest,
  isCountedFailure,
  isExpected,
} from '../../../../core/cluster/transition/judge-outcome.ts';
import type { OperationOutcome } from '../../../../core/cluster/transition/operation.ts';
import { usualFolders } from '../../../../core/host/agent-folders.ts';
import { describeWith } from '../../../support/requirements.ts';
import { foldersIn, outcomeIn } from '../agents-on-disk.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const clone: CloneCall = {
  instance: 0,
  max: 1,
  nodeMax: 1,
  isGloballyUnique: false,
  isNotified: true,
  promotable: { max: 1, nodeMax: 1 },
  instances: {
    start: [],
    stop: [],
    promote: [{ resource: 'S:0', node: 'alpha' }],
    demote: [],
    active: [{ resource: 'S:0', node: 'alpha' }],
    promoted: [],
    unpromoted: [{ resource: 'S:0', node: 'alpha' }],
    inactive: [],
    allNodes: ['alpha'],
    availableNodes: ['alpha'],
  },
  notify: null,
};
const agent = { class: 'ocf', provider: 'pacemaker', type: 'Stateful' };

describeWith(['linux', 'ocf-agents'], 'ocf:pacemaker:Stateful', () => {
  const folder = folderForEachTest('stateful');
  let seen: string;
  let state: string;

  beforeEach(() => {
    seen = join(folder.path, 'environment');
    state = join(folder.path, 'Stateful-S.state');
  });

  function ask(
    asked: OperationRequest,
    notify: NotifyCall | null = null,
  ): Promise<OperationOutcome> {
    const parameters = { state, envfile: seen };
    const call = {
      resource: 'S',
      agent,
      action: asked.operation,
      intervalMs: asked.intervalMs,
      timeoutMs: 20_000,
    };
    const environment = agentEnvironment({
      ...call,
      parameters: new Map(Object.entries(parameters)),
      operationParameters: new Map(),
      node: 'alpha',
      nodeId: '1',
      clone: { ...clone, notify },
    });
    const folders = { ...foldersIn(folder.path), ocfRoot: usualFolders.ocfRoot };
    return outcomeIn(folders, { ...call, environment, parameters });
  }
  const once = (operation: OperationRequest['operation']): OperationRequest => ({
    operation,
    intervalMs: 0,
  });
  const monitor: OperationRequest = { operation: 'monitor', intervalMs: 10_000 };
  const promotedMonitor: OperationRequest = { ...monitor, isPromoted: true };

  it('is started, promoted, looked at, demoted and stopped', async () => {
    const steps: readonly (readonly [OperationRequest, number])[] = [
      [once('monitor'), 7],
      [once('start'), 0],
      [monitor, 0],
      [once('promote'), 0],
      [promotedMonitor, 8],
      [once('demote'), 0],
      [monitor, 0],
      [once('stop'), 0],
      [once('monitor'), 7],
      [once('validate-all'), 0],
      [once('reload-agent'), 0],
    ];
    for (const [asked, code] of steps) {
      const outcome = await ask(asked);
      expect([asked.operation, outcome.returnCode]).toEqual([asked.operation, code]);
      expect(isExpected(asked, outcome)).toBe(true);
    }
  });

  it('is told of what happens to its clone', async () => {
    await ask(once('start'));
    const notified = await ask(once('notify'), { type: 'pre', operation: 'promote' });
    expect(notified).toMatchObject({ status: 'done', returnCode: 0 });
    const environment = readFileSync(seen, 'utf8').split('\n');
    expect(environment).toEqual(
      expect.arrayContaining([
        'OCF_RESKEY_CRM_meta_notify_type=pre',
        'OCF_RESKEY_CRM_meta_notify_operation=promote',
        'OCF_RESKEY_CRM_meta_notify_promote_resource=S:0',
        'OCF_RESKEY_CRM_meta_notify_promote_uname=alpha',
        'OCF_RESKEY_CRM_meta_notify_stop_resource= ',
        'OCF_RESKEY_CRM_meta_promoted_max=1',
      ]),
    );
  });

  it('killed behind our back, or promoted by nobody, is a failure', async () => {
    await ask(once('start'));
    await ask(once('promote'));
    const surprise = await ask(monitor);
    expect(surprise.returnCode).toBe(8);
    expect(isCountedFailure(monitor, surprise)).toBe(true);
    rmSync(state);
    const gone = await ask(promotedMonitor);
    expect(gone.returnCode).toBe(7);
    expect(isCountedFailure(promotedMonitor, gone)).toBe(true);
    expect((await ask(once('demote'))).returnCode).toBe(7);
    expect((await ask(once('stop'))).returnCode).toBe(0);
    expect(existsSync(state)).toBe(false);
  });
});
