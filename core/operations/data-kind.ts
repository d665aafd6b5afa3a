/** What `geo apply`, `geo diff`, `geo export`, `geo support-bundle` and the removal of a member need of a kind of data. */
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
  /**
   * Replaces the secrets that the sites share for the data of that ticket. Call it on one host that has the data, while the ring is
   * locked. It returns warnings for the sites that will catch up later, and errors for what it could not do.
   */
  readonly renewSecrets: (
    context: OperationContext,
    ticket: string,
    signal: AbortSignal,
  ) => Promise<readonly Problem[]>;
  /**
   * Makes all sites exchange the data of that ticket only encrypted, and only with each other, without a stop. Call it on one host that
   * has the data, while the ring is locked. After an error, replication keeps working, and another call completes the change.
   */
  readonly secure: (
    context: OperationContext,
    ticket: string,
    signal: AbortSignal,
  ) => Promise<readonly Problem[]>;
  /** This host has the data of that ticket. */
  readonly isHere: (stateDir: string, ticket: string) => boolean;
  /** Its files for a support bundle, and the secrets that must be removed from all files of the bundle. */
  readonly collect: (
    stateDir: string,
    cib: XmlElement | null,
  ) => { readonly parts: readonly BundlePart[]; readonly secrets: readonly string[] };
}
