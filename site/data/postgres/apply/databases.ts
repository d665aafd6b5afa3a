/** Finds PostgreSQL among the data in a ring file and in a survey, and describes its resource. */
import { Check } from 'typebox/schema';
import {
  dataResourceId,
  type DataResource,
  type FoundData,
  type WantedSite,
} from '../../../../core/apply/model.ts';
import { dataAt, type SurveyedMember } from '../../../../core/apply/ring/plan.ts';
import type { HostSurvey } from '../../../../core/apply/tasks.ts';
import { kindOf } from '../../../../core/base/data-kind-name.ts';
import { KILL_META } from '../../../../core/base/kill-target.ts';
import { ServerSurvey, WantedDatabase } from '../documents/apply.ts';

export interface Server {
  readonly site: SurveyedMember;
  readonly wanted: WantedDatabase;
  readonly isSetUp: boolean;
  /** Absent: its node does not answer, or is unknown. */
  readonly host?: HostSurvey;
  readonly found?: ServerSurvey;
}

const NAME = 'postgres';

export const databaseId = (ticket: string): string => dataResourceId({ kind: NAME, ticket });

export const databaseResource: DataResource = {
  name: NAME,
  title: 'PostgreSQL',
  noun: 'database',
  // The paths of a database belong to its host.
  comparedFacts: ({ max_lag: lag = '', distant_lag: distant = '', keep_wal: wal = '' }) => ({
    replication: distant === '' ? '' : 'nearby',
    'max-lag': lag || distant,
    'keep-wal': wal,
  }),
  plannedResource: ({ ticket, parameters }, isPacemaker) => {
    const path = `/${databaseId(ticket)}`;
    return {
      parameters: { ...parameters, ticket, pgdata: path, bindir: '/', config: path },
      meta: isPacemaker ? {} : { [KILL_META]: 'true' },
      clone: { promotable: 'true', 'clone-max': '1' },
    };
  },
};

export const wantedDatabases = ({ databases }: WantedSite): readonly WantedDatabase[] =>
  databases.flatMap((one) => (kindOf(one) === NAME && Check(WantedDatabase, one) ? [one] : []));

export const serversOf = ({ servers }: HostSurvey): readonly ServerSurvey[] =>
  servers.flatMap((one) => (kindOf(one) === NAME && Check(ServerSurvey, one) ? [one] : []));

export function databaseAt(site: SurveyedMember, ticket: string): FoundData | undefined {
  const data = dataAt(site, ticket);
  return kindOf(data) === NAME ? data : undefined;
}
