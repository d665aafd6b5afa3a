// A ring whose tickets change hands at once, around simulated sites. The protocol itself is the subject of the simulator.
import { createHash } from 'node:crypto';
import { planRing } from '../../../core/apply/ring/plan-ring.ts';
import { nextWrite } from '../../../core/apply/site/next-write.ts';
import { clusterSurvey, planSite } from '../../../core/apply/site/plan-site.ts';
import { ok, problem } from '../../../core/base/problem.ts';
import { skippedSitesIn } from '../../../core/cluster/cib/edit/apply-notes.ts';
import { activeAmong } from '../../../core/cluster/scheduler/active-resources.ts';
import { writeXml } from '../../../core/cluster/xml/element.ts';
import { nestedPorts, runOperation } from '../../../core/operations/runner.ts';
import { ADDRESSES, agentNamed, wantedFrom } from './ring-files.ts';
import { embeddedSite, pacemakerSite, START_EPOCH_MS } from './simulated-site.ts';

const offline = problem('host-offline', 'the host does not answer');
const ACTIONS_MAX = 500;

const results = new Map();

/** Trials share most of their states, and the planners are pure. */
function remembered(root, inputs, compute) {
  const key = createHash('sha1')
    .update(writeXml(root))
    .update(JSON.stringify(inputs, (_, value) => (value instanceof Set ? [...value] : value)))
    .digest('hex');
  if (results.size > 5000) results.clear();
  return results.get(key) ?? results.set(key, compute()).get(key);
}

export class SimulatedRing {
  nowMs = 0;
  /** By name: `{ holder, behind }` of each ticket that was ever granted. */
  tickets = new Map();
  /** Called at each point at which a fault can strike. It returns `task` or `runner` if that process dies. */
  strike = (_point: 'step' | 'write' | 'action'): string | null => null;
  /** Called after each start and stop. */
  observe = (_site, _action: string, _service: string) => undefined;
  isRunnerDead = false;

  constructor(kinds: readonly string[], choose: (count: number) => number) {
    this.choose = choose;
    const names = Object.keys(ADDRESSES).slice(0, kinds.length);
    const config = `${names.map((name) => `site = ${ADDRESSES[name]}\n`).join('')}${names.length === 2 ? 'arbitrator = 10.0.0.9\n' : ''}`;
    this.arbitrator = { config };
    this.sites = names.map((name, at) => {
      const site = { name, address: ADDRESSES[name], config, isUp: true, running: new Set() };
      const agent = (action, { service }) => {
        if (action === 'monitor') return site.running.has(service) ? 0 : 7;
        site.running[action === 'start' ? 'add' : 'delete'](service);
        this.observe(site, action, service);
        return 0;
      };
      const create = kinds[at] === 'pacemaker' ? pacemakerSite : embeddedSite;
      return Object.assign(site, { cluster: create({ agent, choose, nowMs: () => this.nowMs }) });
    });
  }

  siteAt = (address) => this.sites.find((site) => site.address === address);
  moment = () => ({ nowEpochS: Math.floor((START_EPOCH_MS + this.nowMs) / 1000) });

  settle() {
    for (let count = 0; this.sites.some((site) => site.isUp && site.cluster.step()); count += 1)
      if (count > ACTIONS_MAX) throw new Error('the clusters never become idle');
  }

  pass(spanMs: number) {
    this.settle();
    this.nowMs += spanMs;
    this.settle();
  }

  /** The new holder starts only after the old one has stopped. */
  give(name: string, site) {
    const ticket = this.tickets.get(name) ?? { holder: null, behind: [] };
    this.tickets.set(name, ticket);
    if (ticket.holder?.isUp) {
      ticket.holder.cluster.setTicket(name, false);
      this.settle();
    }
    Object.assign(ticket, { holder: site, isLost: false });
    site?.cluster.setTicket(name, true);
  }

  /** Each ticket goes to any site that may take it. As in the ring, a site with an older definition lets the others go first. */
  failOver() {
    for (const [name, ticket] of this.tickets) {
      if (ticket.holder?.isUp === false) Object.assign(ticket, { holder: null, isLost: true });
      const able = this.sites.filter((site) => site.isUp && !ticket.behind.includes(site.address));
      if (!ticket.isLost || able.length === 0) continue;
      const older = able.flatMap(({ cluster }) => skippedSitesIn(cluster.root())[name] ?? []);
      const ready = able.filter(({ address }) => !older.includes(address));
      const candidates = ready.length > 0 ? ready : able;
      this.give(name, candidates[this.choose(candidates.length)]);
    }
  }

  powerOff(site) {
    site.isUp = false;
    site.running.clear();
    this.failOver();
  }

  boot(site) {
    site.cluster.boot();
    site.isUp = true;
    this.failOver();
  }

  clusterOf(site, wanted, more = []) {
    const configured = [...site.config.matchAll(/^ticket = "?([^"\n]+)/gm)].map(([, name]) => name);
    const tickets = new Set([...wanted.tickets, ...configured, ...more]);
    return { tickets, isPacemaker: site.cluster.isPacemaker, agentNamed, kinds: [] };
  }

  surveyMember({ site: wanted, ...member }, problems) {
    const site = this.siteAt(member.address);
    const known = { ...member, wanted, isNew: false, usesItsFile: true, missedNodes: [] };
    if (site?.isUp === false) return { ...known, access: 'silent', hosts: [] };
    let cluster = null;
    if (site !== undefined) {
      const [root, scene] = [site.cluster.root(), this.clusterOf(site, wanted)];
      const found = remembered(root, [wanted, scene, this.nowMs], () => {
        const plan = planSite(root, wanted, scene, this.moment());
        return { survey: clusterSurvey(root, plan, scene), problems: plan.problems };
      });
      problems.push(...found.problems);
      cluster = { ...found.survey, runningOutside: [] };
    }
    const { config } = site ?? this.arbitrator;
    const settings = { settings: {}, ownSettings: [], settingChanges: {}, activation: 'none' };
    const host = {
      hasTypedTasks: true,
      node: null,
      memberName: member.label,
      witness: null,
      servers: [],
      ...settings,
    };
    const hasOlderConfig = config !== this.arbitrator.config && this.sites.length === 2;
    return { ...known, access: 'trusted', hasOlderConfig, hosts: [{ ...host, config, cluster }] };
  }

  survey(file, options) {
    const problems = [];
    const members = file.members.map((member) => this.surveyMember(member, problems));
    if (!options.skipsOffline && this.sites.some(({ isUp }) => !isUp)) problems.push(offline);
    const all = [...this.tickets];
    const scene = {
      ...options,
      file,
      members,
      kinds: [],
      reference: members.find((one) => one.access === 'trusted' && !one.hasOlderConfig).address,
      witness: null,
      holders: new Map(
        all.flatMap(([name, { holder }]) => (holder ? [[name, holder.address]] : [])),
      ),
      granted: new Set(this.tickets.keys()),
      behind: new Map(all.map(([name, { behind }]) => [name, behind])),
      epochMs: START_EPOCH_MS,
      factsFor: () => ({ rivals: 0, hasWitness: false, roundTripMs: 1, flushMs: 1, limit: null }),
    };
    return ok({ scene, problems });
  }

  /** Returns true if the task has died. The task outlives its runner. */
  isStruck(point, site) {
    const victim = this.strike(point);
    this.isRunnerDead ||= victim !== null;
    return victim === 'task' || site?.isUp === false;
  }

  changeSite(site, planned) {
    for (let [task, count] = [planned, 0]; count < ACTIONS_MAX; count += 1) {
      const scene = this.clusterOf(site, task.wanted, task.scope);
      const present = site.cluster.root();
      const write = remembered(present, [task, scene, this.nowMs], () =>
        nextWrite(present, task, scene, this.moment()),
      );
      if (!write.ok) return write.error;
      const { root, stopped, active } = write.value;
      if (this.isStruck('write', site)) return [offline];
      if (activeAmong(site.cluster.root(), stopped, this.moment()).length > 0) continue;
      site.cluster.write(root);
      task = { ...task, expected: null };
      while (site.cluster.step()) if (this.isStruck('action', site)) return [offline];
      if (active.length === 0) return [];
    }
    throw new Error('the step never ends');
  }

  activate(config) {
    for (const member of [this.arbitrator, ...this.sites.filter(({ isUp }) => isUp)])
      member.config = config;
    for (const name of this.tickets.keys())
      if (!new RegExp(`^ticket = "?${name}"?$`, 'm').test(config)) {
        this.give(name, null);
        this.tickets.delete(name);
      }
    return [];
  }

  perform(action) {
    if (this.isStruck('step') || this.isRunnerDead) return [offline];
    const ticket = this.tickets.get(action.ticket);
    const site = this.siteAt(action.member ?? action.holder ?? action.site);
    if (site?.isUp === false) return [offline];
    const refused = [problem('apply-conflict', 'the ticket has moved')];
    switch (action.task?.kind ?? action.kind) {
      case 'change':
        return this.changeSite(site, action.task);
      case 'forget-tickets':
        return [];
      case 'activate':
        return this.activate(action.to);
      case 'grant':
        if (ticket?.holder || ticket?.behind.includes(site.address)) return refused;
        this.give(action.ticket, site);
        return [];
      case 'revoke':
        this.give(action.ticket, null);
        return [];
      case 'mark-copy':
        if (ticket.holder !== site) return refused;
        ticket.behind = ticket.behind.filter((one) => one !== action.site);
        if (action.isBehind) ticket.behind.push(action.site);
        return [];
      default:
        throw new Error(`unexpected step: ${JSON.stringify(action)}`);
    }
  }

  async apply(tickets, { prunes = true, isForced = true, skipsOffline = false } = {}) {
    const file = wantedFrom(
      tickets,
      this.sites.map(({ name }) => name),
      prunes,
    );
    this.isRunnerDead = false;
    const interruptions = new Set();
    const outcome = await runOperation(
      {
        name: 'apply',
        converges: true,
        survey: async () => this.survey(file, { prunes, isForced, skipsOffline }),
        plan: ({ scene, problems }) => {
          const plan = planRing(scene);
          for (const { what } of plan.interruptions) interruptions.add(what);
          return { ...plan, problems: [...problems, ...plan.problems] };
        },
        perform: async (action) => this.perform(action),
      },
      nestedPorts(new AbortController().signal),
    );
    const crash = outcome.problems.find(({ code }) => code === 'apply-failed');
    if (crash !== undefined) throw new Error(crash.message);
    this.settle();
    return { ...outcome, interruptions };
  }
}
