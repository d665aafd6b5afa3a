/**
 * Runs `geo host serve`, which answers other hosts while no daemon of the ring runs here, so that they can fetch
 * or send configuration and key, as with pcsd. It uses the certificate and tokens of the daemon, which takes
 * over once it runs, so that hosts need to trust this host only once.
 */
import { hostname } from 'node:os';
import { problem, type Problem } from '../../../base/problem.ts';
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
import type { Call } from '../../terminal/command.ts';
import type { Here } from '../../../client/here/here.ts';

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
  const { apiListen: place, trustedProxies } = mergeLocalConfig({}, here.local);
  const onFinding = ({ code, message }: Problem): void => {
    log.write({ level: 'warning', event: code, message, fields: {} });
  };
  const server = hostname();
  const options = { stateDir, server, place, trustedProxies, epochMs: Date.now, log, onFinding };
  return () =>
    serveHttp(options, (own) => ({
      ...own,
      config: configFiles({ path, name }, null, () => null),
    }));
}
