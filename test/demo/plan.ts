// Names, addresses and paths of the members of the demo.
import { join } from 'node:path';
import type { Ring } from '../processes/ring.ts';
import { distDirectory } from '../support/machine.ts';

export const ticket = 'apacheticket';

/** Short, so that the failover does not take long, but with room for the stops at the end of a lease. */
export const timings = { expireSecs: 15, renewalSecs: 3, timeoutMs: 500, retries: 3 };

export type MemberKey = 'site-1' | 'site-2' | 'arbitrator';
export type SiteKey = Exclude<MemberKey, 'arbitrator'>;

export interface PlannedMember {
  readonly key: MemberKey;
  /** Name in the output. */
  readonly title: string;
  /** Its number in the ring. */
  readonly number: number;
  readonly address: string;
  /** Holds all files of this member. */
  readonly folder: string;
  /** Its copy of booth.conf; the local settings beside it name the member and its state folder. */
  readonly configuration: string;
  readonly stateDirectory: string;
  /** Stands in for /run, which is empty after each boot. */
  readonly runDirectory: string;
  readonly logFile: string;
}

export interface DemoRing {
  readonly ring: Ring;
  readonly folder: string;
  readonly pagePort: number;
  readonly members: Readonly<Record<MemberKey, PlannedMember>>;
}

export const programPath = (name: string): string => join(distDirectory, name);

export const pageUrl = ({ pagePort }: DemoRing, { address }: PlannedMember): string =>
  `http://${address}:${String(pagePort)}/`;
