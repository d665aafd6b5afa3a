/** Finds the alert agents that the CIB configures for an event, one for each recipient. */
import { type XmlElement, attribute, childNamed, childrenNamed } from '../xml/element.ts';
import { isTrueWord, parseBoolean, parseCibDurationMs } from './value.ts';
import { alertsOf, recipientsOf } from './edit/alert.ts';
import { idOf } from './edit/document.ts';
import { pairsIn, valueIn } from './edit/name-values.ts';

export interface AlertAgent {
  /** The id of the recipient, or of an alert without recipients. */
  readonly id: string;
  readonly path: string;
  readonly recipient: string | null;
  readonly options: Readonly<Record<string, string>>;
  /** Null: the default timeout. */
  readonly timeoutMs: number | null;
  readonly timestampFormat: string | null;
}

/** The kind of an event, by which alerts select events; `name` is the name of a node attribute. */
export interface AlertSubject {
  readonly kind: 'resource' | 'fencing' | 'node' | 'attribute' | 'ticket';
  readonly name?: string;
}

/** Meta attribute that only geobooth has: Pacemaker has no ticket events, so agents must ask for them. */
export const TICKET_EVENTS = 'ticket-events';

/** The agents to run for an event of this kind. */
export const alertAgentsFor = (root: XmlElement, subject: AlertSubject): readonly AlertAgent[] =>
  alertsOf(root)
    .filter((alert) => wants(alert, subject))
    .flatMap((alert) => {
      const recipients = recipientsOf(alert);
      const targets = recipients.length === 0 ? [null] : recipients;
      return targets
        .filter((recipient) => isEnabled(alert, recipient))
        .map((recipient) => agentOf(alert, recipient));
    });

/** An alert without `select` gets all events but those of attributes, as in Pacemaker. */
function wants(alert: XmlElement, { kind, name }: AlertSubject): boolean {
  if (kind === 'ticket') return isTrueWord(valueIn(alert, 'meta_attributes', TICKET_EVENTS));
  const select = childNamed(alert, 'select');
  if (select === null) return kind !== 'attribute';
  if (kind === 'fencing') return childNamed(select, 'select_fencing') !== null;
  if (kind === 'resource') return childNamed(select, 'select_resources') !== null;
  if (kind === 'node') return childNamed(select, 'select_nodes') !== null;
  const attributes = childNamed(select, 'select_attributes');
  if (attributes === null) return false;
  const names = childrenNamed(attributes, 'attribute').map((one) => attribute(one, 'name'));
  return names.length === 0 || names.includes(name ?? '');
}

/** The recipient's own value, else that of its alert. */
const metaOf = (alert: XmlElement, recipient: XmlElement | null, name: string): string | null =>
  (recipient === null ? null : valueIn(recipient, 'meta_attributes', name)) ??
  valueIn(alert, 'meta_attributes', name);

const isEnabled = (alert: XmlElement, recipient: XmlElement | null): boolean =>
  parseBoolean(metaOf(alert, recipient, 'enabled') ?? 'true') !== false;

function agentOf(alert: XmlElement, recipient: XmlElement | null): AlertAgent {
  const timeout = metaOf(alert, recipient, 'timeout');
  const own = recipient === null ? [] : pairsIn(recipient, 'instance_attributes');
  const options = [...pairsIn(alert, 'instance_attributes'), ...own];
  const timeoutMs = timeout === null ? null : parseCibDurationMs(timeout);
  return {
    id: idOf(recipient ?? alert),
    path: attribute(alert, 'path') ?? '',
    recipient: recipient === null ? null : attribute(recipient, 'value'),
    // Only these names are valid for environment variables.
    options: Object.fromEntries(options.filter(([name]) => /^[A-Za-z_]\w*$/.test(name))),
    timeoutMs: timeoutMs === 0 ? null : timeoutMs,
    timestampFormat: metaOf(alert, recipient, 'timestamp-format'),
  };
}
