/** Runs agents beside the plan of an embedded cluster. Such a run gives way to every operation of the same resource. */
import type { InspectionPorts } from '../inspector.ts';
import type { AgentRuns } from './agent-runs.ts';

export interface SideRuns {
  readonly run: InspectionPorts['run'];
  readonly giveWay: (resource: string) => void;
}

export function sideRuns(agents: AgentRuns, isIdle: (resource: string) => boolean): SideRuns {
  const running = new Map<string, number>();
  // The plan numbers its operations from 1 upwards.
  let lastId = 0;
  return {
    run: (operation, done) => {
      const { resource } = operation;
      if (!isIdle(resource)) return void setImmediate(done, null);
      lastId -= 1;
      running.set(resource, lastId);
      agents.start(lastId, operation, (outcome) => done(running.delete(resource) ? outcome : null));
    },
    giveWay: (resource) => {
      const id = running.get(resource);
      running.delete(resource);
      if (id !== undefined) agents.cancel(id);
    },
  };
}
