/** Runs `geo booth config NODE`, `geo booth pull NODE` and `geo booth sync`, which copy booth.conf and the key between hosts. */
import { dirname, join } from 'node:path';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { configOperation } from '../../../operations/config/config-operation.ts';
import type { WantedConfig } from '../../../operations/config/send-config.ts';
import { configReport } from '../../../operations/config/config-report.ts';
import { filesToSync } from '../../../operations/config/files-to-sync.ts';
import { fetchConfig, pullOperation } from '../../../operations/config/pull-config.ts';
import { memberAt } from '../../../operations/context.ts';
import { completeTrust, isTrustIncomplete } from '../../../operations/trust/complete-trust.ts';
import { boothPlace } from '../../terminal/booth-place.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { contextOf, runChange, untilInterrupted } from '../../terminal/run-change.ts';
import {
  printAnswerText,
  printJson,
  type Terminal,
  tellErrors,
  tellReload,
} from '../../terminal/terminal.ts';
import { predictReload } from '../ring-queries/predict-ring.ts';

/** Prints booth.conf of another host, even if it is invalid. */
export async function remoteConfig(
  node: string,
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const context = contextOf(call, terminal);
  const fetched = await fetchConfig(context, memberAt(context, node), false);
  if (!fetched.ok) return tellErrors(terminal, fetched.error.problems);
  const { name, fingerprint, text } = fetched.value;
  if (call.format === 'json') printJson(terminal, { name, fingerprint, text });
  else printAnswerText(terminal, `${text.trimEnd()}\n`);
  return exitCode.success;
}

export async function pullConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [node, surplus] = call.words;
  if (node === undefined || surplus !== undefined)
    return misusedBecause(call, terminal, 'name one host');
  const operation = pullOperation(contextOf(call, terminal), node, call.flags.has('--force'));
  const { problems } = await runChange(call, terminal, () => operation);
  const stored = operation.stored();
  if (stored === null) return tellErrors(terminal, problems);
  const { isChanged, key } = stored;
  const path = call.here.configPath;
  if (call.format === 'json') {
    const files = { config: path, key: key === null ? null : join(dirname(path), key.name) };
    printJson(terminal, { node, ...files, isChanged, findings: problems });
  } else {
    const what = key === null ? path : `${path} and ${key.name}`;
    terminal.err(`${what}: ${isChanged ? 'copied from' : 'already the same as on'} ${node}\n`);
  }
  tellErrors(terminal, problems);
  if (isChanged) tellReload(call, terminal);
  return exitCode.success;
}

/** Differs from pcs: `--skip-offline` also skips hosts that are not trusted. A host that refuses the files is still an error. */
export async function syncConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { flags } = call;
  const place = boothPlace(call);
  if (!place.ok) return misused(call, terminal, [place.error]);
  const context = contextOf(call, terminal);
  const found = await filesToSync(
    context,
    {
      activates: flags.has('--activate'),
      skipOffline: flags.has('--skip-offline'),
      isForced: flags.has('--force'),
    },
    place.value.isDetached ? place.value : null,
  );
  if (!found.ok) return tellErrors(terminal, found.error);
  const { wanted, warnings } = found.value;
  tellErrors(terminal, [...warnings, ...(wanted.activates ? await predictReload(call.here) : [])]);
  const others = wanted.members.filter((member) => member !== wanted.self);
  if (
    !place.value.isDetached &&
    !flags.has('--dry-run') &&
    (await isTrustIncomplete(context, others))
  )
    tellErrors(terminal, await untilInterrupted((signal) => completeTrust(context, signal)));
  return sendConfig(wanted, call, terminal);
}

/** Runs the operation, and prints what each host has answered. */
export async function sendConfig(
  wanted: WantedConfig,
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const name = call.verb.slice(1).join(' ');
  const operation = configOperation(contextOf(call, terminal), name, wanted);
  const report = configReport(operation, await runChange(call, terminal, () => operation));
  if (call.format !== 'json') for (const line of report.lines) terminal.err(`${line}\n`);
  else if (report.document !== null) printJson(terminal, report.document);
  tellErrors(terminal, report.problems);
  return report.exit;
}
