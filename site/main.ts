/** The program geobooth-site: the daemon of a member with a cluster, which runs resources while it holds tickets. */
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { type Problem, ok, type Result } from '../core/base/problem.ts';
import { SITE_NODE_ID } from '../core/cluster/cib/empty.ts';
import { isProgram, programFolder } from '../core/daemon/process/program.ts';
import type {
  ClusterWorld,
  DaemonRole,
  OpenedCluster,
  DaemonSettings,
} from '../core/daemon/settings.ts';
import { runDaemon } from '../core/cli/booth/run-daemon.ts';
import { readSiteKey, siteKeyIn } from '../core/client/here/site-key.ts';
import { readNodeCopy } from '../core/client/here/site-state-store.ts';
import { defer } from '../core/host/defer.ts';
import { makeFolder } from '../core/host/atomic-file.ts';
import { redirectFormerSocket } from './io/cib/former-socket.ts';
import { takeGuardParent } from './guard/parent.ts';
import { faultOfSocketPath, isGuardThere } from './guard/socket.ts';
import { startByGuard } from './guard/start-by-guard.ts';
import type { PacemakerCalls, PacemakerReads } from './io/threads/calls.ts';
import { agentSearchPath, usualFolders, type AgentFolders } from '../core/host/agent-folders.ts';
import { noteHostShutdown } from './io/agent/unit-order.ts';

/** Time between TERM and KILL for an agent. */
const AGENT_GRACE_MS = 2000;

/** Runs the site with the arguments of `boothd daemon`; resolves with the exit code. */
export const main = (argv: readonly string[], known?: DaemonSettings): Promise<number> =>
  runDaemon(
    argv,
    { role: 'site', leaseThread: 'site-leases.cjs', openCluster, findStarter, loadOffers },
    known,
  );

const loadOffers: NonNullable<DaemonRole['loadOffers']> = async () => {
  const { findOffer } = await import('./data/postgres/server/offer.ts');
  return (site) => {
    const ofNodes = siteKeyIn(Buffer.from(readNodeCopy(site.stateDir)?.state.secret ?? ''));
    return findOffer({ ...site, siteKeys: [readSiteKey(site.stateDir), ofNodes] });
  };
};

/** Has the daemon started by a new guard, unless the guard of an earlier daemon still runs: that one is used again. */
const findStarter: NonNullable<DaemonRole['findStarter']> = async ({ stateDir, local }) => {
  if (local.cluster !== 'embedded') return null;
  if (faultOfSocketPath(stateDir) !== null || (await isGuardThere(stateDir))) return null;
  try {
    await makeFolder(stateDir, 0o700);
  } catch {
    // The daemon will report what is wrong with the folder.
    return null;
  }
  return startByGuard({ stateDir, command: guardCommand(), folders: { path: agentPath() } });
};

/** Must be read before this process starts any program, as it removes a variable from the environment. */
const parent = takeGuardParent(process.env);

/** Without this option the guard's memory grows by 40 MB before Node collects the garbage of renewals. */
const SMALL_HEAP = '--max-semi-space-size=1';
const guardCommand = (): readonly string[] => [
  process.execPath,
  SMALL_HEAP,
  join(programFolder(), 'geobooth-guard'),
];
const agentPath = (): string => agentSearchPath(process.env['PATH']);

const openCluster: DaemonRole['openCluster'] = async (settings, world) => {
  switch (settings.local.cluster) {
    case 'none':
      return ok(null);
    case 'pacemaker':
      return ok(await openPacemaker(settings, world));
    case 'embedded':
      return openEmbedded(settings, world);
  }
};

async function openPacemaker(
  settings: DaemonSettings,
  { clock, log, line }: ClusterWorld,
): Promise<OpenedCluster> {
  const { pacemakerReports } = await import('./io/pacemaker/reports.ts');
  const { readAnswer } = await import('./pacemaker/cib-answer.ts');
  const { withInspector } = await import('./io/inspector.ts');
  const { pacemakerInspection } = await import('./io/pacemaker/inspection.ts');
  const { watchNodes } = await import('./io/pacemaker/watch-nodes.ts');
  const report = pacemakerReports([process.execPath, join(programFolder(), 'geobooth-look')]);
  line.serve<PacemakerReads>({ readReports: report, readXml: readAnswer });
  const { askNow } = line.remote<PacemakerCalls>();
  const unwatch = watchNodes(log);
  return withInspector(
    {
      report,
      shortcomings: () => askNow('shortcomings'),
      changedThere: () => askNow('changedThere'),
      close: () => Promise.resolve(unwatch()),
    },
    { clock, defer, ...pacemakerInspection(agentFolders(settings), log) },
  );
}

const agentFolders = ({ config }: Pick<DaemonSettings, 'config'>): AgentFolders => ({
  ...usualFolders,
  ocfRoot: process.env['OCF_ROOT'] ?? usualFolders.ocfRoot,
  runtime: process.env['HA_RSCTMP'] ?? usualFolders.runtime,
  shipped: join(programFolder(), 'agents'),
  path: agentPath(),
  units: '/run/systemd/system',
  ring: resolve(config.path),
  graceMs: AGENT_GRACE_MS,
});

async function openEmbedded(
  { stateDir, local, config }: DaemonSettings,
  { clock, log, line }: ClusterWorld,
): Promise<Result<OpenedCluster, Problem>> {
  const { serveEmbedded } = await import('./io/threads/serve-embedded.ts');
  const { clusterReports } = await import('./io/cluster-report.ts');
  const { findGroupFolders } = await import('./io/kill/group-folders.ts');
  const opened = await serveEmbedded(line, {
    stateDir,
    node: { id: SITE_NODE_ID, name: hostname() },
    agents: { ...agentFolders({ config }), ...(await findGroupFolders(stateDir)) },
    clock,
    log,
    guard: {
      command: guardCommand(),
      parent,
      selfFence: local.selfFence,
      watchdog: local.watchdog,
    },
  });
  if (!opened.ok) return opened;
  await redirectFormerSocket(stateDir);
  const { withInspector } = await import('./io/inspector.ts');
  const cluster: OpenedCluster = {
    onChange: (listener) => void opened.value.onChange(listener),
    report: clusterReports(() => Promise.resolve(ok(opened.value.snapshot()))),
    answer: (request) => opened.value.answer(request),
    // Resources keep running: the next daemon takes them over, and the guard stops them if the lease expires (R14).
    close: () => opened.value.stop({ stopResources: false }),
    leave: () =>
      new Promise((resolve) => {
        opened.value.onChange(({ kind }) => {
          if (kind === 'left') resolve();
        });
        noteHostShutdown();
        opened.value.leave();
      }),
  };
  return ok(withInspector(cluster, { clock, defer, ...opened.value.inspection }));
}

if (isProgram('geobooth-site')) {
  void main(process.argv.slice(2)).then((code) => {
    process.exit(code);
  });
}
