/** The witnesses of one daemon: opens their stores, and exchanges what is known about them with the other sites. */
import type { MemberId } from '../../base/address.ts';
import { witnessFilePath } from '../../client/witness/settings-file.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { WitnessReport } from '../../ring/report/witness-report.ts';
import { verdictIn } from '../../ring/witness/store.ts';
import type { DaemonSettings } from '../settings.ts';
import type { RunningWitness, WitnessPort, WitnessState } from './run-witness.ts';
import { keepStore, type StoreKeeper } from './store-keeper.ts';

export interface SeenWitness extends Pick<WitnessState, 'seen'> {
  readonly report: WitnessReport;
}

/** What the reports of a daemon need. */
export interface WitnessView {
  /** null: this member does not run that witness. */
  readonly of: (witness: RingMember) => SeenWitness | null;
  /** Learns what another site has seen of the store. */
  readonly hear: (told: WitnessReport) => void;
}

export interface SiteWitnesses {
  readonly open: (witness: RingMember) => WitnessPort;
  readonly view: (running: ReadonlyMap<MemberId, RunningWitness>) => WitnessView;
  readonly close: () => Promise<void>;
}

export function siteWitnesses({ config, stateDir }: DaemonSettings, log: Log): SiteWitnesses {
  const options = { path: witnessFilePath(config.path), stateDir, log };
  /** By address. */
  const keepers = new Map<string, StoreKeeper>();
  return {
    open: (witness) => {
      const keeper = keepers.get(witness.address.text) ?? keepStore(options, witness);
      keepers.set(witness.address.text, keeper);
      return { store: keeper.store, trust: keeper.trust };
    },
    view: (running) => ({
      of: ({ id, address }) => {
        const [keeper, state] = [keepers.get(address.text), running.get(id)?.state()];
        if (keeper === undefined || state === undefined) return null;
        return { seen: state.seen, report: reportOf(address.text, keeper, state) };
      },
      hear: ({ address, serial, trouble }) => {
        const keeper = keepers.get(address);
        if (keeper === undefined) return;
        keeper.trust.serial = Math.max(keeper.trust.serial, serial);
        keeper.trust.verdict ??= trouble === null ? null : verdictIn(trouble);
        keeper.save();
        running.get(keeper.id)?.hear({ trouble });
      },
    }),
    close: async () => {
      await Promise.all([...keepers.values()].map((keeper) => keeper.close()));
    },
  };
}

const MESSAGE_MAX = 1000;

function reportOf(address: string, keeper: StoreKeeper, state: WitnessState): WitnessReport {
  const { serial, probedEpochMs } = keeper.trust;
  const { readEpochMs, writtenEpochMs } = state;
  const found = state.trouble ?? keeper.denial();
  return {
    address,
    serial,
    readEpochMs,
    writtenEpochMs,
    probedEpochMs,
    ...keeper.expiry(),
    ...urlField(keeper.url()),
    trouble:
      found === null ? null : { code: found.code, message: found.message.slice(0, MESSAGE_MAX) },
  };
}

const urlField = (url: string | null): Pick<WitnessReport, 'url'> => (url === null ? {} : { url });
