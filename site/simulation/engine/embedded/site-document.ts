/** The CIB of a simulated embedded site: one resource for each ticket. Recurring monitors cost time, so only a resource with a model has them. */
import { assert } from '../../../../core/base/assert.ts';
import { KILL_META } from '../../../../core/base/kill-target.ts';
import { type XmlElement, withoutFormatting } from '../../../../core/cluster/xml/element.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import type { ServiceSettings } from '../resources.ts';

export const NODE = { id: '1', name: 'node' } as const;

/** Each resource has the name of its ticket after this prefix. */
const PREFIX = 'service-';

export const resourceOf = (ticket: string): string => `${PREFIX}${ticket}`;

/** An instance of a clone has its number after a colon. */
export const ticketOf = (resource: string): string =>
  resource.slice(PREFIX.length).replace(/:\d+$/, '');

/** A promotable resource spends half of its time on the demote, and half on the stop. */
export const stepsOf = ({ lossPolicy }: ServiceSettings): number => (lossPolicy === null ? 1 : 2);

const modelOperations = (id: string): readonly string[] => [
  `<op id="${id}-start" name="start" interval="0" timeout="30s"/>`,
  `<op id="${id}-promote" name="promote" interval="0" timeout="3600s"/>`,
  `<op id="${id}-promoted" name="monitor" interval="5s" role="Promoted"/>`,
  `<op id="${id}-unpromoted" name="monitor" interval="3s" role="Unpromoted"/>`,
];

function resourceText(ticket: string, settings: ServiceSettings): string {
  const id = resourceOf(ticket);
  // A timeout of 0 would mean the default of 20 s.
  const timeoutMs = Math.max(1, Math.ceil(settings.stopTimeoutMs / stepsOf(settings)));
  const operations = (settings.lossPolicy === null ? ['stop'] : ['demote', 'stop']).map(
    (name) =>
      `<op id="${id}-${name}" name="${name}" interval="0" timeout="${String(timeoutMs)}ms"/>`,
  );
  if (settings.model !== undefined) operations.push(...modelOperations(id));
  const role =
    settings.model?.isDisabled() === true
      ? `<nvpair id="${id}-role" name="target-role" value="Stopped"/>`
      : '';
  const kill = `<meta_attributes id="${id}-own"><nvpair id="${id}-kill" name="${KILL_META}" value="true"/></meta_attributes>`;
  const primitive = `<primitive id="${id}" class="ocf" provider="geobooth" type="command">${settings.mayBeKilled ? kill : ''}<operations>${operations.join('')}</operations></primitive>`;
  if (settings.lossPolicy === null) return primitive;
  return `<clone id="${id}-clone"><meta_attributes id="${id}-meta"><nvpair id="${id}-promotable" name="promotable" value="true"/>${role}</meta_attributes>${primitive}</clone>`;
}

function constraintText(ticket: string, { lossPolicy }: ServiceSettings): string {
  const resource = `${resourceOf(ticket)}${lossPolicy === null ? '' : '-clone'}`;
  const role = lossPolicy === 'demote' ? ' rsc-role="Promoted"' : '';
  return `<rsc_ticket id="needs-${ticket}" ticket="${ticket}" rsc="${resource}"${role} loss-policy="${lossPolicy ?? 'stop'}"/>`;
}

/** With an empty status section. */
export function siteDocument(tickets: readonly string[], settings: ServiceSettings): XmlElement {
  const read = readXml(
    `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
      <crm_config><cluster_property_set id="options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
        <nvpair id="maintenance" name="maintenance-mode" value="${String(settings.maintenances > 0)}"/>
      </cluster_property_set></crm_config>
      <nodes><node id="${NODE.id}" uname="${NODE.name}"/></nodes>
      <resources>${tickets.map((ticket) => resourceText(ticket, settings)).join('')}</resources>
      <constraints>${tickets.map((ticket) => constraintText(ticket, settings)).join('')}</constraints>
    </configuration><status/></cib>`,
  );
  assert(read.ok, 'the CIB of a simulated site is well-formed');
  return withoutFormatting(read.value);
}
