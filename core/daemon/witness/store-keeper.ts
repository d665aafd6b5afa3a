/**
 * Connects one witness to its real store. Reads the settings again before each request, so that new credentials need no
 * reload, and probes the store once a day.
 */
import { type Result, err, ok, warning } from '../../base/problem.ts';
import type { ObjectStore } from '../../client/witness/object-store.ts';
import { openStore } from '../../client/witness/open-store.ts';
import { probeStore } from '../../client/witness/probe.ts';
import { warningTimeOf, type SasToken } from '../../client/witness/sas-token.ts';
import { readWitnessSettings } from '../../client/witness/settings-file.ts';
import type { WitnessSettings } from '../../client/witness/settings.ts';
import { errnoText } from '../../host/errno.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { WitnessReport } from '../../ring/report/witness-report.ts';
import type { WitnessStore, WitnessTrouble } from '../../ring/witness/store.ts';
import { logWarning } from '../daemon-log.ts';
import { openTrustFile, type TrustFile } from './trust-file.ts';

const PROBE_EVERY_MS = 24 * 3_600_000;
const PROBE_AGAIN_MS = 600_000;

export interface KeeperOptions {
  /** Of `NAME.witness`. */
  readonly path: string;
  readonly stateDir: string;
  readonly log: Log;
}

type Expiry = Pick<WitnessReport, 'expiresEpochMs' | 'warnEpochMs' | 'isRenewalOverdue'>;

export interface StoreKeeper extends Pick<TrustFile, 'trust' | 'save'> {
  readonly id: RingMember['id'];
  readonly store: WitnessStore;
  /** null: the settings have not been read. */
  readonly url: () => string | null;
  readonly expiry: () => Expiry;
  /** The last probe was not allowed to write, which a site that only reads would otherwise learn in a failover. */
  readonly denial: () => WitnessTrouble | null;
  readonly close: () => Promise<void>;
}

interface Keeper extends KeeperOptions {
  readonly address: string;
  readonly file: TrustFile;
  opened: {
    readonly text: string;
    readonly settings: WitnessSettings;
    readonly store: Promise<ObjectStore>;
    /** The last token that `credential_process` has printed. */
    readonly printed: { token: SasToken | null };
  } | null;
  /** On the clock of `performance.now()`; Infinity while a probe runs. */
  probeAtMs: number;
  denial: WitnessTrouble | null;
}

export function keepStore(options: KeeperOptions, { id, address }: RingMember): StoreKeeper {
  const file = openTrustFile(options.stateDir, id, (path, thrown) => {
    const message = `cannot write ${path}: ${errnoText(thrown)}; after a restart this site may not notice that the object of the witness was restored`;
    logWarning(options.log, warning('file-io-error', message));
  });
  const sinceMs = Math.abs(Date.now() - (file.trust.probedEpochMs ?? 0));
  const probeAtMs = performance.now() + PROBE_EVERY_MS - sinceMs;
  const keeper: Keeper = {
    ...options,
    address: address.text,
    file,
    opened: null,
    probeAtMs,
    denial: null,
  };
  return {
    id,
    trust: file.trust,
    save: file.save,
    store: {
      read: (request, done) =>
        use(keeper, done, async (store) => {
          const read = await store.get(request);
          if (read.ok && performance.now() >= keeper.probeAtMs) void probe(keeper, store);
          return read;
        }),
      write: (request, done) =>
        use(keeper, done, async (store) => {
          const written = await store.put(request);
          if (written.ok && written.value !== null) keeper.denial = null;
          return written;
        }),
    },
    url: () => keeper.opened?.settings.url ?? null,
    expiry: () => expiryOf(keeper),
    denial: () => keeper.denial,
    close: async () => {
      await Promise.all([closeStore(keeper), file.saved()]);
    },
  };
}

function expiryOf({ opened }: Keeper): Expiry {
  const access = opened?.settings.access;
  const token = access?.kind === 'sas' ? access : (opened?.printed.token ?? null);
  const warnEpochMs = token === null ? null : warningTimeOf(token);
  if (token === null || warnEpochMs === null) return { expiresEpochMs: null };
  const expiry = { expiresEpochMs: token.expiresEpochMs, warnEpochMs };
  if (access?.kind === 'sas') return expiry;
  // Releases before 0.9.0 warn of any end within 14 days, so the end of a token that is being renewed is not reported.
  return Date.now() < warnEpochMs
    ? { expiresEpochMs: null }
    : { ...expiry, isRenewalOverdue: true };
}

function use<T>(
  keeper: Keeper,
  done: (outcome: Result<T, WitnessTrouble>) => void,
  request: (store: ObjectStore) => Promise<Result<T, WitnessTrouble>>,
): void {
  const store = currentStore(keeper);
  const outcome = store.ok
    ? store.value.then(request).catch((thrown: unknown) => {
        keeper.opened = null;
        const message = `the client for the store failed: ${errnoText(thrown)}`;
        return err<WitnessTrouble>({ code: 'witness-unreachable', message });
      })
    : Promise.resolve(store);
  void outcome.then((result) => {
    done(result);
    keeper.file.save();
  });
}

function currentStore(keeper: Keeper): Result<Promise<ObjectStore>, WitnessTrouble> {
  const { path, address, opened } = keeper;
  const settings = readWitnessSettings(path, address);
  if (!settings.ok) return settings;
  const text = JSON.stringify(settings.value);
  if (opened?.text === text) return ok(opened.store);
  // Other credentials may have other rights.
  if (opened !== null) [keeper.probeAtMs, keeper.denial] = [0, null];
  void closeStore(keeper);
  const printed: { token: SasToken | null } = { token: null };
  const store = openStore(settings.value, (token) => (printed.token = token));
  keeper.opened = { text, settings: settings.value, store, printed };
  return ok(store);
}

const closeStore = async ({ opened }: Keeper): Promise<void> =>
  opened?.store.then((store) => store.close()).catch(() => undefined);

async function probe(keeper: Keeper, store: ObjectStore): Promise<void> {
  const { opened, file } = keeper;
  keeper.probeAtMs = Infinity;
  const trouble = await probeStore(store);
  if (trouble?.code === 'witness-unsafe') file.trust.verdict ??= trouble;
  if (trouble === null) file.trust.probedEpochMs = Date.now();
  file.save();
  if (keeper.opened !== null && keeper.opened !== opened) return;
  keeper.denial = trouble?.code === 'witness-denied' ? trouble : null;
  keeper.probeAtMs = performance.now() + (trouble === null ? PROBE_EVERY_MS : PROBE_AGAIN_MS);
}
