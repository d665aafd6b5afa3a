/** Numbers the configurations that the daemon uses, one after the other, and keeps the numbers in its state directory. */
import { readRevisions, writeRevisions } from '../../client/here/config-revision.ts';
import { nextRevision, type ConfigRevision } from '../../ring/config/revision.ts';

export interface RevisionBook {
  /** null: nothing is noted yet. */
  readonly latest: () => ConfigRevision | null;
  /** Notes what is in force now. `others`: what other members use; default: as in the last call. */
  readonly note: (fingerprint: string, others?: readonly ConfigRevision[]) => ConfigRevision;
  /** The former configuration is in force again, with its former number. */
  readonly revert: () => void;
}

export function openRevisionBook(stateDir: string): RevisionBook {
  let [latest = null, former = null] = readRevisions(stateDir);
  let heard: readonly ConfigRevision[] = [];
  const keep = (next: ConfigRevision, before: ConfigRevision | null): void => {
    [latest, former] = [next, before];
    writeRevisions(stateDir, before === null ? [next] : [next, before]);
  };
  return {
    latest: () => latest,
    note: (fingerprint, others = heard) => {
      heard = others;
      const next = nextRevision(fingerprint, latest, others);
      if (next !== latest) keep(next, latest?.fingerprint === fingerprint ? former : latest);
      return next;
    },
    revert: () => {
      if (former !== null) keep(former, null);
    },
  };
}
