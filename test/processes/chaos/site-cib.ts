// The configuration of a site's embedded cluster: a group of ledger agents under the ticket.
import { chmodSync, copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { printPrimitive } from '../../support/primitive-xml.ts';

export interface SiteCibPlan {
  readonly node: string;
  readonly ticket: string;
  /** In the order in which they start. */
  readonly resources: readonly string[];
  /** Where the agents keep their state files. */
  readonly folder: string;
  readonly ledger: string;
  readonly stopMs: number;
  /** Of each stop; default: 20 s. */
  readonly stopTimeoutMs?: number;
  /** Default: `stop`. */
  readonly lossPolicy?: 'stop' | 'freeze';
}

/** The part of a configuration that holds the group and ties it to the ticket. */
export const printGroup = (plan: Omit<SiteCibPlan, 'node'>): string =>
  `<resources><group id="web">${plan.resources.map((id) => primitive(id, plan)).join('\n')}</group></resources>
  <constraints><rsc_ticket id="web-needs-ticket" ticket="${plan.ticket}" rsc="web" loss-policy="${plan.lossPolicy ?? 'stop'}"/></constraints>`;

/** Text of cib.xml before the daemon has ever run. */
export const printCib = (plan: SiteCibPlan): string =>
  `<cib admin_epoch="0" epoch="5" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config/>
  <nodes><node id="1" uname="${plan.node}"/></nodes>
  ${printGroup(plan)}</configuration><status/></cib>`;

/** Installs the ledger agent below `plan.folder/ocf`, and the site's cib.xml in a new state directory. */
export function installLedgerSite(plan: SiteCibPlan, stateDir: string): void {
  const agents = join(plan.folder, 'ocf', 'resource.d', 'test');
  mkdirSync(agents, { recursive: true });
  copyFileSync(join(import.meta.dirname, 'ledger-agent'), join(agents, 'ledger'));
  chmodSync(join(agents, 'ledger'), 0o755);
  mkdirSync(stateDir, { mode: 0o700 });
  writeFileSync(join(stateDir, 'cib.xml'), printCib(plan), { mode: 0o600 });
}

const primitive = (id: string, plan: Omit<SiteCibPlan, 'node'>): string => {
  const parameters = {
    state: `${plan.folder}/${id}.state`,
    ledger: plan.ledger,
    stop_seconds: String(plan.stopMs / 1000),
  };
  const stop = `${String((plan.stopTimeoutMs ?? 20_000) / 1000)}s`;
  return printPrimitive(id, 'test:ledger', parameters, { interval: '2s', timeout: '20s', stop });
};
