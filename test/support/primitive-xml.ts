// The XML of an OCF resource, for the CIBs that tests write.

/** Durations in Pacemaker's syntax. `start` and `stop` are timeouts, and default to `timeout`. */
export interface OperationTimes {
  readonly interval: string;
  readonly timeout: string;
  readonly start?: string;
  readonly stop?: string;
}

/** A primitive with a recurring monitor. `agent` has the form `PROVIDER:TYPE`. */
export function printPrimitive(
  id: string,
  agent: string,
  parameters: Readonly<Record<string, string>>,
  { interval, timeout, start = timeout, stop = timeout }: OperationTimes,
): string {
  const [provider = '', type = ''] = agent.split(':');
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" class="ocf" provider="${provider}" type="${type}">
    <instance_attributes id="${id}-p">${pairs.join('')}</instance_attributes>
    <operations><op id="${id}-m" name="monitor" interval="${interval}" timeout="${timeout}"/>
      <op id="${id}-s" name="start" interval="0" timeout="${start}"/>
      <op id="${id}-t" name="stop" interval="0" timeout="${stop}"/></operations></primitive>`;
}
