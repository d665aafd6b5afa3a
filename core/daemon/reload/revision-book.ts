/** Numbers the configurations that the daemon uses, and keeps their history in its state directory. */
import { readConfigHistory, writeConfigHistory } from '../../client/here/config-revision.ts';
import {
  nextRevision,
  type ConfigHistory,
  type ConfigRevision,
} from '../../ring/config/revision.ts';

export interface RevisionBook {
  readonly history: () => ConfigHistory;
  readonly written: () => Promise<void>;
  /** Records the active configuration. `others`: what other members use; default: as in the last call. */
  readonly note: (fingerprint: string, others?: readonly ConfigRevision[]) => ConfigRevision;
  /** Records the fingerprint of the active key. */
  readonly noteKey: (fingerprint: string | null) => void;
  /** This former configuration is active again, with its former number. */
  readonly revertTo: (fingerprint: string) => void;
}

/** A member that has missed more changes than this is compared by its number alone. */
const ENTRIES_MAX = 100;

export function openRevisionBook(stateDir: string): RevisionBook {
  let history = readConfigHistory(stateDir);
  let heard: readonly ConfigRevision[] = [];
  let written = Promise.resolve();
  const keep = (change: Partial<ConfigHistory>): void => {
    const { versions, keys } = { ...history, ...change };
    history = { versions: versions.slice(0, ENTRIES_MAX), keys: keys.slice(0, ENTRIES_MAX) };
    written = written.then(() => writeConfigHistory(stateDir, history));
  };
  return {
    history: () => history,
    written: () => written,
    note: (fingerprint, others = heard) => {
      heard = others;
      const [latest = null] = history.versions;
      const next = nextRevision(fingerprint, latest, others);
      const earlier = history.versions.slice(latest?.fingerprint === fingerprint ? 1 : 0);
      if (next !== latest) keep({ versions: [next, ...earlier] });
      return next;
    },
    noteKey: (fingerprint) => {
      if (fingerprint !== null && fingerprint !== history.keys[0])
        keep({ keys: [fingerprint, ...history.keys] });
    },
    revertTo: (fingerprint) => {
      const index = history.versions.findIndex((one) => one.fingerprint === fingerprint);
      if (index > 0) keep({ versions: history.versions.slice(index) });
    },
  };
}
