import { describe, expect, it } from 'vitest';
import { readAgentMetadata } from '../../../core/cluster/cib/agent-metadata.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { isForMove } from '../../../core/ring/member/geo-attributes.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import { moveStandby } from '../../../core/ring/wire/extended-requests.ts';
import { fenceCalls, rebootCall } from '../../../site/embedded/fence-device.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, type HostOptions, boot, commit, finish, give, pass } from './host.ts';

const primitive = (id: string, more = ''): string =>
  `<primitive id="${id}" class="ocf" provider="geobooth" type="dummy"><operations>
    <op id="${id}-m" name="monitor" interval="10s"/>${more}</operations></primitive>`;
const device = (id: string, parameters: Readonly<Record<string, string>> = {}, meta = ''): string =>
  `<primitive id="${id}" class="stonith" type="fence_test"><instance_attributes id="${id}-a">${Object.entries(
    parameters,
  )
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('')}</instance_attributes>${meta}</primitive>`;
const fencingOn = '<nvpair id="o-on" name="fencing-enabled" value="true"/>';

const gated = (resources: string, policy = 'fence', options = fencingOn): XmlElement =>
  cibDocument({
    options,
    resources,
    constraints: `<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="${policy}"/>`,
    status: '<tickets><ticket_state id="T" granted="false"/></tickets>',
  });
const site = `${primitive('web')}${primitive('free')}`;

/** Starts the cluster, grants the ticket, and clears the records of that. */
function running(document: XmlElement, options: HostOptions = {}): Host {
  const host = boot(document, options);
  commit(host, 'T', true);
  host.calls.length = 0;
  return host;
}
const phaseOf = (host: Host) => host.reports.at(-1)?.fencing?.phase;
const eventsIn = (host: Host, event: string): readonly string[] =>
  host.logs.filter((line) => line.event === event).map(({ message }) => message);

const standBy = (host: Host, word: keyof typeof moveStandby = 'begin'): void => {
  const value = moveStandby[word];
  give(host, { kind: 'attribute', request: 900, ticket: 'T', name: 'standby', value });
};
const ticketOf = (host: Host) => {
  const { isGranted, isStandby, attributes } = host.state.cib.tickets.get('T') ?? {};
  return { isGranted, isStandby, isForMove: isForMove(attributes ?? new Map()) };
};

describe('loss-policy fence', () => {
  it('stops everything on the host, then has it fenced', () => {
    const host = running(gated(`${site}${device('d')}`), { hanging: ['stop free'] });
    commit(host, 'T', false);
    expect(host.calls).toEqual(expect.arrayContaining(['stop web', 'stop free']));
    expect(host.fencings).toEqual([]);
    expect(phaseOf(host)).toBe('stopping');
    finish(host, 'stop free');
    expect(host.fencings).toHaveLength(1);
    expect(host.fencings[0]?.map(({ resource, action }) => `${action} ${resource}`)).toEqual([
      'reboot d',
    ]);
    expect(host.reports.at(-1)?.fencing).toMatchObject({
      reason: 'ticket T was lost while web was running (loss-policy=fence)',
      phase: 'fencing',
    });
    expect(eventsIn(host, 'fencing-begun')).toEqual([
      'stopping all resources before this host is fenced: ticket T was lost while web was running (loss-policy=fence)',
    ]);
  });

  it('fences nothing when all was stopped in standby before', () => {
    const host = running(gated(`${site}${device('d')}`));
    standBy(host);
    expect(host.calls).toEqual(['stop web']);
    commit(host, 'T', false);
    expect(ticketOf(host)).toMatchObject({ isGranted: false, isStandby: false, isForMove: false });
    pass(host, 600_000);
    expect(host.calls).toEqual(['stop web']);
    expect(host.fencings).toEqual([]);
    expect(host.running).toEqual(new Set(['free', 'd'].filter((id) => host.running.has(id))));
  });

  it('fences nothing for an instance that runs on unpromoted, where only the promoted role needs the ticket', () => {
    const clone = `<clone id="db"><meta_attributes id="db-m"><nvpair id="db-p" name="promotable" value="true"/></meta_attributes><primitive id="pg" class="ocf" provider="geobooth" type="dummy"><operations>
      <op id="pg-m" name="monitor" interval="10s" role="Unpromoted"/><op id="pg-p" name="monitor" interval="11s" role="Promoted"/>
    </operations></primitive></clone>`;
    const document = cibDocument({
      options: fencingOn,
      resources: `${clone}${device('d')}`,
      constraints: `<rsc_ticket id="c" ticket="T" rsc="db" rsc-role="Promoted" loss-policy="fence"/>`,
      nodes: `<node id="1" uname="alpha"><instance_attributes id="na"><nvpair id="na-1" name="master-pg" value="5"/></instance_attributes></node>`,
      status: '<tickets><ticket_state id="T" granted="false"/></tickets>',
    });
    const host = running(document, { hanging: ['stop pg'] });
    standBy(host);
    expect([...host.promoted]).toEqual([]);
    commit(host, 'T', false);
    expect(phaseOf(host) ?? null).toBeNull();
    finish(host, 'stop pg');
    commit(host, 'T', true);
    expect([...host.promoted]).toEqual(['pg']);
    commit(host, 'T', false);
    expect(host.fencings).toHaveLength(1);
  });

  it('a move stops nothing where the ticket is not granted, and takes back no standby of an operator', () => {
    const host = running(gated(site));
    give(host, { kind: 'ticket-standby', ticket: 'T', isStandby: true });
    standBy(host);
    commit(host, 'T', false);
    expect(ticketOf(host)).toMatchObject({ isStandby: true });
    give(host, { kind: 'ticket-standby', ticket: 'T', isStandby: false });
    standBy(host);
    expect(host.attributes.get(900)).toHaveProperty('code', 'ticket-not-granted');
    commit(host, 'T', true);
    standBy(host);
    give(host, { kind: 'ticket-standby', ticket: 'T', isStandby: true });
    standBy(host, 'end');
    expect(ticketOf(host)).toMatchObject({ isStandby: true, isForMove: false });
  });

  it('starts nothing any more, even when the ticket comes back', () => {
    const host = running(gated(`${site}${device('d')}`));
    commit(host, 'T', false);
    host.calls.length = 0;
    give(host, { kind: 'fence-ended', failure: null });
    commit(host, 'T', true);
    pass(host, 600_000);
    expect(host.calls).toEqual([]);
    expect(host.fencings).toHaveLength(1);
    expect(phaseOf(host)).toBe('fenced');
  });

  it('is tried again when it fails, until an operator cleans up', () => {
    const host = running(gated(site), { hasFenceCommand: true });
    commit(host, 'T', false);
    expect(host.fencings).toEqual([[]]);
    give(host, { kind: 'fence-ended', failure: 'no answer' });
    expect(host.reports.at(-1)?.fencing).toMatchObject({ phase: 'failed', detail: 'no answer' });
    pass(host, 59_000);
    expect(host.fencings).toHaveLength(1);
    pass(host, 2000);
    expect(host.fencings).toHaveLength(2);
    give(host, { kind: 'fence-ended', failure: 'no answer' });
    host.calls.length = 0;
    give(host, { kind: 'cleanup', resource: 'web' });
    expect(host.calls).toEqual(['start free']);
    expect(host.reports.at(-1)?.fencing).toBe(null);
    pass(host, 600_000);
    expect(host.fencings).toHaveLength(2);
  });

  it('that failed for the guard is told until everything has stopped in the end', () => {
    const host = running(gated(site, 'stop'), { hanging: ['stop web'] });
    commit(host, 'T', false);
    const failure = '/sbin/pdu failed: exit code 1';
    give(host, { kind: 'guard-fence-failed', ticket: 'T', resources: ['web'], failure });
    expect(host.reports.at(-1)?.fencing).toMatchObject({ phase: 'failed', detail: failure });
    expect(eventsIn(host, 'fencing-failed')).toEqual([
      `switch this host off by hand: its fencing fails (${failure}); cause: ticket T is lost, and web may still run`,
    ]);
    finish(host, 'stop web');
    expect(host.reports.at(-1)?.fencing).toBe(null);
  });

  it('does not wait for ever for a stop that hangs', () => {
    const host = running(gated(`${site}${device('d')}`), { hanging: ['stop web'] });
    commit(host, 'T', false);
    pass(host, 19_000);
    expect(host.fencings).toEqual([]);
    pass(host, 4000);
    expect(host.fencings).toHaveLength(1);
  });

  it('fences where a stop fails as well', () => {
    const host = running(gated(`${site}${device('d')}`), { answers: { 'stop web': 1 } });
    commit(host, 'T', false);
    expect(host.fencings).toHaveLength(1);
    expect(host.running).toEqual(new Set(['web']));
  });

  it('only stops when nothing can fence, and says so', () => {
    const host = running(gated(site));
    commit(host, 'T', false);
    expect(host.calls).toEqual(['stop web']);
    expect(host.fencings).toEqual([]);
    expect(eventsIn(host, 'no-fencing')).toEqual([
      'this host cannot be fenced, its resources are only stopped: ticket T was lost while web was running (loss-policy=fence); configure a fence device, or self-fence in NAME.local.conf',
    ]);
  });

  it.each([
    ['fencing is off', gated(`${site}${device('d')}`, 'fence', '')],
    ['the policy is another', gated(`${site}${device('d')}`, 'stop')],
  ])('only stops when %s', (_, document) => {
    const host = running(document);
    commit(host, 'T', false);
    expect(host.calls).toEqual(['stop web']);
    expect(host.fencings).toEqual([]);
  });

  it('fences nobody where nothing ran', () => {
    const host = boot(gated(`${primitive('web', '')}${device('d')}`));
    commit(host, 'T', false);
    expect(host.fencings).toEqual([]);
  });
});

describe('on-fail fence', () => {
  const stopOp = '<op id="s" name="stop" interval="0" on-fail="fence"/>';

  it('of a stop has the host fenced, and so it is by default where there is a device', () => {
    for (const resources of [
      `${primitive('web', stopOp)}${primitive('free')}`,
      `${site}${device('d')}`,
    ]) {
      const host = running(gated(resources, 'stop'), {
        answers: { 'stop web': 1 },
        hasFenceCommand: true,
      });
      commit(host, 'T', false);
      expect(host.calls.slice(0, 2)).toEqual(['stop web', 'stop free']);
      expect(host.fencings).toHaveLength(1);
      expect(host.reports.at(-1)?.fencing?.reason).toBe(
        'stop of resource web failed (on-fail=fence)',
      );
    }
  });

  it('of a stop is to block by default where there is none', () => {
    const host = running(gated(site, 'stop'), {
      answers: { 'stop web': 1 },
      hasFenceCommand: true,
    });
    commit(host, 'T', false);
    expect(host.fencings).toEqual([]);
    expect(host.calls).toEqual(['stop web']);
  });
});

describe('a fence device', () => {
  const callsOf = (resources: string, options = '') =>
    fenceCalls(readCib(cibDocument({ resources, options })).cib, 'alpha');

  it('is asked when it may fence the host', () => {
    const named = [
      device('any'),
      device('listed', { pcmk_host_list: 'beta, alpha' }),
      device('mapped', { pcmk_host_map: 'beta:2;alpha:3' }),
      device('other', { pcmk_host_list: 'beta' }),
      device('other-map', { pcmk_host_map: 'beta:2' }),
      device(
        'off',
        {},
        '<meta_attributes id="m"><nvpair id="n" name="target-role" value="Stopped"/></meta_attributes>',
      ),
    ];
    expect(callsOf(named.join('')).map(({ resource }) => resource)).toEqual([
      'any',
      'listed',
      'mapped',
    ]);
  });

  it('is told whom to fence, by the name it is configured to know him', () => {
    const parametersOf = (parameters: Readonly<Record<string, string>>) =>
      callsOf(device('d', parameters))[0]?.parameters;
    expect(parametersOf({ ip: '10.0.0.1' })).toEqual({
      nodename: 'alpha',
      plug: 'alpha',
      port: 'alpha',
      ip: '10.0.0.1',
    });
    expect(parametersOf({ pcmk_host_map: 'alpha:3' })).toMatchObject({ plug: '3', port: '3' });
    expect(parametersOf({ plug: '7' })).toEqual({ nodename: 'alpha', plug: '7' });
    expect(parametersOf({ port: '7' })).toEqual({ nodename: 'alpha', port: '7' });
    expect(parametersOf({ pcmk_host_argument: 'uuid' })).toMatchObject({ uuid: 'alpha' });
    expect(parametersOf({ pcmk_host_argument: 'none' })).not.toHaveProperty('plug');
  });

  it('reboots this host in a way that does not need the agent to survive', () => {
    const metadata = (actions: readonly string[], method: readonly string[]) => {
      const options = method.map((value) => `<option value="${value}"/>`).join('');
      const parameter = `<parameter name="method"><content type="select">${options}</content></parameter>`;
      const read = readAgentMetadata(
        `<resource-agent name="fence_x"><parameters>${method.length === 0 ? '' : parameter}</parameters>
         <actions>${actions.map((name) => `<action name="${name}"/>`).join('')}</actions></resource-agent>`,
        'fence_x',
      );
      return read.ok ? read.value : expect.unreachable(read.error.message);
    };
    const full = metadata(['on', 'off', 'reboot'], ['onoff', 'cycle']);
    const rebootOf = (known: typeof full, parameters: Readonly<Record<string, string>> = {}) => {
      const [call] = callsOf(device('d', { pcmk_host_argument: 'none', ...parameters }));
      const { call: made, staysOff } = rebootCall(call ?? expect.unreachable('a call'), known);
      return [made.action, made.parameters['method'], staysOff];
    };
    expect(rebootOf(full)).toEqual(['reboot', 'cycle', null]);
    expect(rebootOf(metadata(['off', 'reboot'], []))).toEqual(['reboot', undefined, null]);
    expect(rebootOf(metadata(['off', 'reboot'], ['onoff']))).toEqual(['reboot', undefined, null]);
    expect(rebootOf(metadata(['on', 'off'], []))).toEqual([
      'off',
      undefined,
      'its agent cannot reboot',
    ]);
    expect(rebootOf(full, { method: 'onoff' })).toEqual([
      'reboot',
      'onoff',
      'method=onoff needs an agent that survives',
    ]);
    expect(rebootOf(full, { pcmk_reboot_action: 'off' })).toEqual(['reboot', undefined, null]);
  });

  it('does what the cluster is configured to do, in the time it is given', () => {
    const option = (name: string, value: string): string =>
      `<nvpair id="o-${name}" name="${name}" value="${value}"/>`;
    expect(callsOf(device('d'))[0]).toMatchObject({ action: 'reboot', timeoutMs: 60_000 });
    const off = `${option('stonith-action', 'poweroff')}${option('stonith-timeout', '90s')}`;
    expect(callsOf(device('d'), off)[0]).toMatchObject({ action: 'off', timeoutMs: 90_000 });
    expect(callsOf(device('d', { pcmk_off_timeout: '5s' }), off)[0]).toMatchObject({
      timeoutMs: 5000,
    });
  });
});
