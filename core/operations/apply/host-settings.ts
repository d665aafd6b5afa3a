/** Compares and changes the settings of this host, and has its daemon use them. */
import { accessSync, constants } from 'node:fs';
import { settingKeys } from '../../apply/file/schema.ts';
import type { WantedSite, Texts } from '../../apply/model.ts';
import { filterValues } from '../../apply/parts.ts';
import {
  withSettings,
  settingChanges,
  ownSettingKeys,
  settingsInLines,
} from '../../apply/site/local-settings.ts';
import type { HostSurvey, Task } from '../../apply/tasks.ts';
import { withoutByteOrderMark } from '../../base/file-text.ts';
import { hasErrors, type Problem, err, type Result, ok, problem } from '../../base/problem.ts';
import { writeBoothFiles, type BoothFile } from '../../client/here/booth-files.ts';
import { defaultsPath, readConfigBytes, localConfigPath } from '../../client/here/config-file.ts';
import { errnoText } from '../../host/errno.ts';
import { localRestartReasons } from '../../ring/config/difference.ts';
import { readLines, type FileLine, joinLines } from '../../ring/config/edit/text.ts';
import { mergeLocalConfig, parseLocalConfig } from '../../ring/config/local-config.ts';
import type { LocalConfig } from '../../ring/config/model.ts';
import { CONFIG_MODE } from '../config/setup-ring.ts';
import { eventChecks } from '../../host/event-checks.ts';
import { controlDaemon, reloadDaemon, restartDaemon } from '../config/own-daemon.ts';
import type { OperationContext } from '../context.ts';

function linesAt(path: string): Result<readonly FileLine[], readonly Problem[]> {
  const bytes = readConfigBytes(path);
  if (bytes.ok) return readLines(withoutByteOrderMark(bytes.value), path);
  return bytes.error.code === 'config-missing' ? ok([]) : err([bytes.error]);
}

type SettingsSurvey = Pick<
  HostSurvey,
  'settings' | 'ownSettings' | 'settingChanges' | 'activation'
>;

export async function surveySettings(
  context: OperationContext,
  wanted: WantedSite,
  hasDaemon: boolean,
  problems: Problem[],
): Promise<SettingsSurvey> {
  const here = context.here();
  const read = linesAt(localConfigPath(here.configPath));
  const lines = read.ok ? read.value : [];
  const found = read.ok ? settingChanges(lines, wanted) : read;
  const changes = found.ok ? found.value : {};
  const configOf = (bytes: Uint8Array): LocalConfig =>
    mergeLocalConfig({}, parseLocalConfig(bytes, '').settings);
  problems.push(...(found.ok ? faultsOf(configOf(withSettings([], changes))) : found.error));
  const needsRestart =
    localRestartReasons(configOf(joinLines(lines)), configOf(withSettings(lines, changes))).length >
    0;
  const pending =
    hasDaemon && here.bytes.ok ? await pendingActivation(context) : ok('none' as const);
  if (!pending.ok) problems.push(...pending.error);
  return {
    settings: filterValues(settingsInLines(lines), (_, key) => settingKeys.includes(key)),
    ownSettings: [...ownSettingKeys(lines)],
    settingChanges: changes,
    activation: hasDaemon && needsRestart ? 'restart' : pending.ok ? pending.value : 'none',
  };
}

function unusable(key: string, path: string, mode: number): readonly Problem[] {
  try {
    accessSync(path, mode);
    return [];
  } catch (thrown) {
    return [problem('apply-invalid', `${key}: cannot use ${path}: ${errnoText(thrown)}`)];
  }
}

export const unusableProgram = (key: string, path = ''): readonly Problem[] =>
  path.startsWith('/') ? unusable(key, path, constants.X_OK) : [];

const faultsOf = (local: LocalConfig): readonly Problem[] => [
  ...eventChecks(local).flatMap(({ severity, code, message }) =>
    severity === 'error' ? problem('apply-invalid', `${code}: ${message}`) : [],
  ),
  ...(local.watchdog === null ? [] : unusable('watchdog', local.watchdog, constants.W_OK)),
  ...unusableProgram('self-fence', local.selfFence?.[0]),
  ...local.healthChecks.flatMap(({ program }) => unusableProgram('health-check', program)),
];

/** An earlier run may have been interrupted after it had written the file. */
async function pendingActivation(
  context: OperationContext,
): Promise<Result<HostSurvey['activation'], readonly Problem[]>> {
  const tried = await reloadDaemon(context, true);
  if (tried.ok) {
    const keys = tried.value.changed.flatMap(({ settings }) => settings);
    return ok(keys.some((key) => settingKeys.includes(key)) ? 'reload' : 'none');
  }
  const codes = tried.error.map(({ code }) => code);
  if (codes.includes('reload-needs-restart')) return ok('restart');
  // The daemon refuses the files on its disk, so they differ from those that it uses.
  return codes.some((code) => /^(?:reload-(?!stopped)|config-)/.test(code)) ? ok('reload') : tried;
}

/** The files are restored if the daemon refuses them. */
export async function changeSettings(
  context: OperationContext,
  task: Extract<Task, { kind: 'settings' }>,
  hasDaemon: boolean,
): Promise<readonly Problem[]> {
  const files = changedFiles(context.here().configPath, task);
  if (!files.ok) return files.error;
  const written = await writeBoothFiles(files.value);
  if (!written.ok) return [written.error];
  if (!hasDaemon) return [];
  const pending = await pendingActivation(context);
  const isRestart = pending.ok && pending.value === 'restart';
  const reloaded = isRestart ? null : await reloadDaemon(context, false);
  const problems =
    reloaded?.ok === false ? reloaded.error : isRestart ? await restartDaemon(context, false) : [];
  if (!hasErrors(problems)) return [];
  await written.value();
  const isDown = isRestart && (await context.here().daemonPid()) === null;
  return [...problems, ...(isDown ? await controlDaemon(context, 'start') : [])];
}

/** A name goes to NAME.defaults, because an arbitrator without privileges may not write NAME.local.conf. */
function changedFiles(
  configPath: string,
  { wanted, name }: Extract<Task, { kind: 'settings' }>,
): Result<readonly BoothFile[], readonly Problem[]> {
  const [local, defaults] = [
    linesAt(localConfigPath(configPath)),
    linesAt(defaultsPath(configPath)),
  ];
  if (!local.ok) return local;
  if (!defaults.ok) return defaults;
  const changes = settingChanges(local.value, wanted);
  if (!changes.ok) return changes;
  const naming = name === null ? {} : { 'member-name': name };
  const isNamedLocally = 'member-name' in settingsInLines(local.value);
  const fileOf = (path: string, lines: readonly FileLine[], values: Texts): readonly BoothFile[] =>
    Object.keys(values).length === 0
      ? []
      : [
          {
            path,
            bytes: withSettings(lines, values),
            mode: wanted.settings.secrets.some((key) => key in values) ? 0o600 : CONFIG_MODE,
            owner: null,
          },
        ];
  return ok([
    ...fileOf(localConfigPath(configPath), local.value, {
      ...changes.value,
      ...(isNamedLocally ? naming : {}),
    }),
    ...fileOf(defaultsPath(configPath), defaults.value, isNamedLocally ? {} : naming),
  ]);
}
