/**
 * Runs `geo host serve`, which answers other hosts while no daemon of the ring runs here, so that they can fetch
 * or send configuration and key, as with pcsd. It uses the certificate and tokens of the daemon, which takes
 * over once it runs, so that hosts need to trust this host only once.
 */
import { hostname } from 'node:os';
import { resolve as resolvePath } from 'node:path';
import { problem, type Problem, type Result } from '../../../base/problem.ts';
import { mergeLocalConfig } from '../../../ring/config/local-config.ts';
import { configFiles } from '../../../daemon/http/config-files.ts';
import type { Listening } from '../../../daemon/http/listen.ts';
import { errnoText } from '../../../host/errno.ts';
import { makeFolder } from '../../../host/atomic-file.ts';
import { createLogger } from '../../../host/logger.ts';
import { systemdService } from '../../../host/systemd-notify.ts';
import { installShutdown } from '../../../host/shutdown.ts';
import type { Log } from '../../../ring/member/ports.ts';
import { takeTurns } from '../../../daemon/http/serve-without-daemon.ts';
import { serveHttp } from '../../../daemon/http/serve-http.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import type { AuthKey } from '../../../ring/wire/authentication.ts';
import type { Call } from '../../terminal/command.ts';
import type { Here } from '../../../client/here/here.ts';
import { apiPortOf } from '../../../client/here/api-port.ts';
import { clusterOf, readKey } from '../../../client/here/member-and-key.ts';
import { readConfigBytes, readConfigFile } from '../../../client/here/config-file.ts';
import { shareWithNodes } from '../../../daemon/site/share-with-nodes.ts';
import { authFileIn } from '../../../ring/config/edit/authfile.ts';
import { keepingAccessEvents } from '../../../daemon/history/waiting-events.ts';
import { ringWithoutDaemon } from '../../../daemon/http/missed-removals.ts';
import { certificateFilesOf } from '../../../ring/config/model.ts';

const STEP_MS = 5000;

/** Resolves after a signal to stop. */
export async function hostServe({ here }: Call, terminal: Terminal): Promise<ExitCode> {
  const { stateDir } = here;
  try {
    await makeFolder(stateDir, 0o700);
  } catch (thrown) {
    const message = `cannot create the state directory ${stateDir}: ${errnoText(thrown)}`;
    return tellErrors(terminal, [problem('state-directory-unusable', message)]);
  }
  const log = createLogger({ format: 'auto', level: 'info', member: hostname() });
  const service = systemdService({ environment: process.env, log });
  const open = opener(here, log);
  const turns = await takeTurns(stateDir, open, log);
  if (!turns.ok) return tellErrors(terminal, [turns.error]);
  const steps = [
    { name: 'HTTP', boundMs: STEP_MS, run: turns.value.end },
    { name: 'log', boundMs: STEP_MS, run: log.close },
  ];
  const stopped = new Promise<number>((resolve) => {
    installShutdown({ steps: () => steps, log, exit: resolve });
  });
  service.ready('answers while no daemon runs');
  return (await stopped) === 0 ? exitCode.success : exitCode.failure;
}

/** Returns a function that starts the server, on all addresses of the host unless `api-listen` names one. */
function opener(here: Here, log: Log): () => Promise<Listening> {
  const { configPath: path, ringName: name, stateDir } = here;
  const local = mergeLocalConfig({}, here.local);
  const { apiListen, trustedProxies } = local;
  const onFinding = ({ code, message }: Problem): void => {
    log.write({ level: 'warning', event: code, message, fields: {} });
  };
  const options = {
    stateDir,
    server: hostname(),
    trustedProxies,
    epochMs: Date.now,
    onFinding,
    ring: ringWithoutDaemon(path),
    givenCertificate: certificateFilesOf(local),
  };
  return async () => {
    const place =
      apiListen === null ? null : { ...apiListen, port: apiPortOf(apiListen, stateDir) };
    const node = { stateDir, ring: name, daemonNode: null, key: () => currentKey(path), onFinding };
    const sharing =
      clusterOf(here.local, stateDir) === 'pacemaker'
        ? await shareWithNodes({ ...node, first: 'poll' })
        : null;
    const otherNames = sharing === null ? [] : await siteAddresses(path);
    const recording = keepingAccessEvents(log, stateDir, Date.now);
    const served = await serveHttp(
      { ...options, log: recording, place, sharing, otherNames },
      (own) => ({
        ...own,
        config: configFiles({ path, name }, null, () => null),
        geoOptions: ['--config', resolvePath(path)],
      }),
    );
    return { close: async () => void (await Promise.all([served.close(), sharing?.close()])) };
  };
}

/** The files may arrive or change while this service runs. */
async function currentKey(path: string): Promise<Result<AuthKey | null, Problem>> {
  const bytes = readConfigBytes(path);
  return bytes.ok ? readKey({ authFile: authFileIn(bytes.value, path) }) : bytes;
}

/** A certificate that is made now may become that of the site, and it is not known yet which site this is. */
async function siteAddresses(path: string): Promise<readonly string[]> {
  const members = (await readConfigFile(path)).config?.members ?? [];
  return members.filter(({ role }) => role === 'site').map(({ address }) => address.text);
}
