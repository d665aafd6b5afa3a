/** What `geo apply`, `geo diff`, `geo export` and `geo support-bundle` need of a kind of data. */
import type { RingFileKind } from '../apply/data-kind.ts';
import type { WantedSite } from '../apply/model.ts';
import type { DataSurvey, DataTask } from '../apply/tasks.ts';
import type { Problem } from '../base/problem.ts';
import type { Here } from '../client/here/here.ts';
import type { XmlElement } from '../cluster/xml/element.ts';
import type { BundlePart } from '../host/bundle-part.ts';
import type { OperationContext } from './context.ts';

export interface DataOperations extends RingFileKind {
  /** Reads what this host has for these tickets, and adds to `problems` what it could not do for the file. */
  readonly survey: (
    here: Here,
    wanted: WantedSite,
    tickets: readonly string[],
    problems: Problem[],
  ) => Promise<readonly DataSurvey[]>;
  /** Carries out a step of its plan on this host. */
  readonly perform: (
    context: OperationContext,
    task: DataTask,
    signal: AbortSignal,
  ) => Promise<readonly Problem[]>;
  /** Its files for a support bundle, and the secrets that must be removed from all files of the bundle. */
  readonly collect: (
    stateDir: string,
    cib: XmlElement | null,
  ) => { readonly parts: readonly BundlePart[]; readonly secrets: readonly string[] };
}
