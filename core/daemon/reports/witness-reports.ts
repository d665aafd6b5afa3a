/** Makes the report of a witness, which has no daemon to ask, from what this site has last read of its object. */
import { version } from '../../base/version.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { Moment } from '../../ring/member/model.ts';
import { memberReport, type Surroundings } from '../../ring/report/own-report.ts';
import type { WitnessView } from '../witness/site-witnesses.ts';
import type { LatestReport } from './peer-reports.ts';

/** A witness has no files, cluster or handlers. */
const nothingAround: Surroundings = {
  name: 'witness',
  version,
  config: { running: '', file: '' },
  cluster: null,
  shortcomings: [],
  changedThere: new Map(),
  tickets: new Map(),
  refusals: new Map(),
  unaskedHandlers: new Map(),
  moves: [],
};

export function witnessReport(view: WitnessView, of: RingMember, moment: Moment): LatestReport {
  const { seen = null, report: use = null } = view.of(of) ?? {};
  const readEpochMs = use?.readEpochMs ?? null;
  const message = use === null ? 'only sites can ask it' : 'its object has not been read yet';
  return {
    report: seen === null ? null : memberReport(seen, moment, nothingAround),
    agoMs: readEpochMs === null ? null : Math.max(0, moment.epochMs - readEpochMs),
    problem: use?.trouble ?? (seen === null ? { code: 'report-unheard', message } : null),
    clock: null,
  };
}
