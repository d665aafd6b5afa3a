/** Runs `geo simulate ring`: what the ring of booth.conf does when it loses members, and how long that takes. */
import { join } from 'node:path';
import { Check } from 'typebox/schema';
import {
  RingForecast,
  type Forecast,
  type ForecastQuestion,
} from '../../../api/forecast-document.ts';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { parseDurationMs } from '../../../cluster/cib/value.ts';
import { programFolder } from '../../../daemon/process/program.ts';
import { printSpan } from '../../../ring/config/duration.ts';
import type { RingConfig, TicketConfig } from '../../../ring/config/model.ts';
import { printConfig } from '../../../ring/config/print.ts';
import { slowStopsWarning } from '../../../ring/report/slow-stops.ts';
import type { Call } from '../../terminal/command.ts';
import { askTool } from '../../../host/system-tool.ts';
import {
  printAnswerText,
  printJson,
  tell,
  type Terminal,
  tellErrors,
} from '../../terminal/terminal.ts';
import { findCluster } from '../ring-queries/cluster-state.ts';
import { secondsText } from '../../../base/span.ts';

const RUNS = 100;
const TIMEOUT_MS = 600_000;

export async function simulateRing(call: Call, terminal: Terminal): Promise<ExitCode> {
  const file = await call.here.file();
  if (file.config === null) return tellErrors(terminal, file.problems);
  const stops = await stopTimes(call, file.config);
  if (!stops.ok) return tellErrors(terminal, [stops.error]);
  if (terminal.isWatched)
    tell(
      terminal,
      'info',
      `simulating ${String(RUNS)} failovers for each timing; this takes some seconds`,
    );
  const found = askSimulator({
    text: printConfig({ ...file.config, authFile: null }),
    stopMs: stops.value,
    runs: RUNS,
  });
  if (!found.ok) return tellErrors(terminal, [found.error]);
  const { tickets } = file.config;
  const describe = (one: RingForecast['tickets'][number]): string =>
    ticketText(
      one,
      tickets.find(({ name }) => name === one.ticket),
    );
  if (call.format === 'json') printJson(terminal, found.value);
  else printAnswerText(terminal, found.value.tickets.map(describe).join('\n'));
  return exitCode.success;
}

/** As `--stop` says, else as the configuration of the cluster here allows. */
async function stopTimes(
  { flags, here }: Call,
  { tickets }: RingConfig,
): Promise<Result<ForecastQuestion['stopMs'], Problem>> {
  const told = flags.get('--stop');
  if (told === undefined) {
    const cluster = await findCluster(here);
    return ok(cluster.ok && cluster.value !== null ? { ...cluster.value.longestStops } : {});
  }
  const ms = parseDurationMs(told);
  if (ms !== null) return ok(Object.fromEntries(tickets.map(({ name }) => [name, ms])));
  return err(problem('usage', `--stop must be a time like 90s or 10m, got "${told}"`));
}

/** The simulator is a program of its own, because it is as large as a daemon. */
function askSimulator(question: ForecastQuestion): Result<RingForecast, Problem> {
  const program = join(programFolder(), 'geobooth-forecast');
  const input = JSON.stringify(question);
  const run = askTool(process.execPath, [program], { timeoutMs: TIMEOUT_MS, input });
  const answer: unknown = run.code === 0 ? JSON.parse(run.stdout) : null;
  if (Check(RingForecast, answer)) return ok(answer);
  return err(problem('simulation-failed', `the ring could not be simulated: ${run.said}`));
}

function ticketText(
  { ticket, expireMs, stopMs, now, better, locations = [] }: RingForecast['tickets'][number],
  config: TicketConfig | undefined,
): string {
  const stops = stopMs === 0 ? '' : `, stopping may take ${seconds(stopMs)}`;
  const risk = config === undefined ? null : slowStopsWarning(config, stopMs);
  const lines = [
    `${ticket}: expire ${seconds(expireMs)}${stops}`,
    `  the site of the holder is lost: ${failoverText(now)}`,
    ...locations.map(
      (one) => `  the holder is lost with all of ${one.location}: ${failoverText(one)}`,
    ),
    `  its network is interrupted: an outage of up to ${seconds(now.bridgedMs)} stops nothing`,
    ...now.neededMembers.map(
      (address) => `  ${address} is lost: the resources stop, because no quorum is left`,
    ),
    ...(now.neededMembers.length === 0 ? ['  any other member is lost: nothing stops'] : []),
    ...(risk === null
      ? []
      : [`  ${config?.isAcquireAfterSet === true ? 'risk' : 'note'}: ${risk.message}`]),
    ...(better === null ? [] : [adviceText(better)]),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

function adviceText(better: NonNullable<RingForecast['tickets'][number]['better']>): string {
  const { expireMs, timeoutMs, retries, bridgedMs } = better;
  const values = `expire = ${printSpan(expireMs)}, timeout = ${printSpan(timeoutMs)}, retries = ${String(retries)}`;
  return `  faster, with ${values}: ${failoverText(better)}; interruptions of up to ${seconds(bridgedMs)} stop nothing`;
}

/** Seconds, as in booth.conf, so that the figures can be compared. */
const seconds = (ms: number): string => secondsText(ms, Math.round);

const failoverText = ({ failoverMs }: Pick<Forecast, 'failoverMs'>): string =>
  failoverMs === null
    ? 'no other site takes over'
    : `another site takes over after ${seconds(failoverMs.medianMs)}, at most ${seconds(failoverMs.slowestMs)}`;
