/** The operation that copies booth.conf and the key to other hosts, or activates them on all members. */
import { fileBytes } from '../../base/file-text.ts';
import { ok, type Problem, type Result } from '../../base/problem.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { fileFingerprint } from '../../client/here/ring-files.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import type { OperationContext } from '../context.ts';
import { nestedPorts, runOperation, type Operation } from '../runner.ts';
import { configReport } from './config-report.ts';
import {
  planConfig,
  type ConfigAction,
  type ConfigSurvey,
  type SurveyedHost,
} from './plan-config.ts';
import type { ConfigState, Replacement } from './plan-versions.ts';
import {
  configSender,
  type ConfigAnswers,
  type SentFiles,
  type WantedConfig,
} from './send-config.ts';
import { ownConfig, surveyConfig } from './survey-config.ts';

export interface ConfigOperation extends Operation<ConfigSurvey, ConfigAction>, ConfigAnswers {
  readonly wanted: WantedConfig;
}

/** `name` is recorded in the history. `configReport` turns the outcome into messages. */
export function configOperation(
  context: OperationContext,
  name: string,
  wanted: WantedConfig,
): ConfigOperation {
  const { activated, copied, trial, perform } = configSender(context, wanted);
  const surveyCopy = async (host: string): Promise<SurveyedHost> => {
    const state = await surveyConfig(context, host);
    if (!state.ok) copied.set(host, state);
    return { host, state };
  };
  const surveyActivation = async (host: string): Promise<SurveyedHost> => {
    const state = await surveyConfig(context, host);
    const tried = state.ok ? await trial(host) : state;
    activated.set(host, tried);
    return tried.ok ? { host, state, trial: tried.value } : { host, state: tried };
  };
  const survey = async (): Promise<Result<ConfigSurvey, never>> => {
    const [members, nodes] = await Promise.all([
      Promise.all(wanted.members.map(wanted.activates ? surveyActivation : surveyCopy)),
      Promise.all(wanted.nodes.map(surveyCopy)),
    ]);
    const { configPath } = context.here();
    // pcs knows no other place for the file.
    const isUsualFile = configPath === `/etc/booth/${configNameOf(configPath)}.conf`;
    const isUntrusted = ({ state }: SurveyedHost): boolean =>
      !state.ok && state.error.problems.some(({ code }) => code === 'host-unknown');
    return ok({
      next: replacementOf(wanted, wanted.base ?? (await ownBase(context, members))),
      members,
      nodes,
      asksPcs: isUsualFile && !wanted.isDetached && nodes.length > 0 && nodes.every(isUntrusted),
    });
  };
  // The nodes of a new site get their copies while a change of members waits for that site.
  return {
    name,
    wanted,
    needsNoLock: !wanted.activates,
    activated,
    copied,
    survey,
    perform,
    plan: (s) => planConfig(s, wanted),
  };
}

export const replacementOf = ({ text, key }: SentFiles, base: ConfigState): Replacement => ({
  text,
  fingerprint: configFingerprint(fileBytes(text)),
  key: key === null ? null : fileFingerprint(key.bytes),
  base,
});

/** The files of this host, with the history that its daemon reports. `surveyed` saves a second request. */
export async function ownBase(
  context: OperationContext,
  surveyed: readonly SurveyedHost[],
): Promise<ConfigState> {
  const here = context.here();
  const ring = await here.ring();
  if (!ring.ok || !ring.value.likely.ok) return ownConfig(here, null);
  const self = ring.value.likely.value.address.text;
  const site =
    surveyed.find(({ host }) => host === self)?.state ?? (await surveyConfig(context, self));
  return ownConfig(here, site.ok ? site.value : null);
}

/** Runs the operation as a step of another one, which holds the lock. */
export async function distributeConfig(
  context: OperationContext,
  wanted: WantedConfig,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const operation = configOperation(context, 'sync', wanted);
  return configReport(operation, await runOperation(operation, nestedPorts(signal))).problems;
}
