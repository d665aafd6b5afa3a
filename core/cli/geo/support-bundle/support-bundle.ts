/** Assembles a support bundle: files, answers and logs of this member, without secrets. */
import { release, type } from 'node:os';
import { parse } from 'node:path';
import * as Type from 'typebox';
import { commit, version } from '../../../base/version.ts';
import { askApi } from '../../../client/ask-api.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { localPeer } from '../../../client/find-peer.ts';
import { readConfigBytes, localConfigPath } from '../../../client/here/config-file.ts';
import type { Here } from '../../../client/here/here.ts';
import { clusterOf } from '../../../client/here/member-and-key.ts';
import { formatXml } from '../../../cluster/xml/element.ts';
import { statePath } from '../../../host/state-files.ts';
import type { TarFile } from '../../../host/tar.ts';
import { type Diagnosis, reportedCheck } from '../../../base/diagnosis.ts';
import {
  collected,
  collectedJson,
  notCollected,
  type BundlePart,
} from '../../../host/bundle-part.ts';
import type { DataOperations } from '../../../operations/data-kind.ts';
import { cibWithoutSecrets, secretsOfCib } from './cib-secrets.ts';
import { collectCibFile, collectPacemakerCib } from './collect-cib.ts';
import { collectSystemdLog } from './collect-logs.ts';
import { collectState } from './collect-state.ts';
import { openFolder } from './owned-folder.ts';
import { secretsOfConfiguration, secretsOfState } from './stored-secrets.ts';
import { secretRemover, type RemoveSecrets } from '../../../host/without-secrets.ts';

export interface Bundle {
  readonly files: readonly TarFile[];
  /** The files that are missing or incomplete. */
  readonly omitted: readonly { readonly name: string; readonly reason: string }[];
}

export async function bundleOf(
  here: Here,
  checks: readonly Diagnosis[],
  kinds: readonly DataOperations[],
): Promise<Bundle> {
  const { configPath, stateDir, local } = here;
  const { config } = await here.usableFile();
  const cluster = clusterOf(local, stateDir);
  const state = openFolder(stateDir);
  const cib =
    cluster === 'pacemaker'
      ? collectPacemakerCib()
      : collectCibFile(statePath(stateDir, 'cib.xml'));
  const data = kinds.map((kind) => kind.collect(stateDir, cib.content));
  const parts = [
    collectedJson('versions.json', {
      geobooth: version,
      commit,
      node: process.version,
      os: type(),
      release: release(),
    }),
    collectedJson('doctor.json', checks.map(reportedCheck)),
    collectConfig('booth.conf', configPath),
    collectConfig('local.conf', localConfigPath(configPath)),
    cib,
    ...(state.ok
      ? await collectState(state.value, cluster === 'embedded')
      : [notCollected('state directory', state.error)]),
    ...(await Promise.all(
      ['ring', 'reports', 'readiness'].map((route) => collectAnswer(stateDir, route)),
    )),
    collectSystemdLog([here.ringName, parse(configPath).name]),
    ...data.flatMap((one) => one.parts),
  ];
  const keyFiles = [config?.authFile, local.webhookSecret].flatMap((path) => path ?? []);
  const secrets = [
    ...secretsOfConfiguration(configPath, keyFiles),
    ...(state.ok ? secretsOfState(state.value) : []),
    ...(cib.content === null ? [] : secretsOfCib(cib.content)),
    ...data.flatMap((one) => one.secrets),
  ];
  return withoutSecrets(parts, secretRemover(secrets));
}

function withoutSecrets(parts: readonly BundlePart[], remove: RemoveSecrets): Bundle {
  const omitted = parts.flatMap(({ name, reason }) =>
    reason === null ? [] : { name, reason: remove(reason) },
  );
  const list = collected(
    'omitted.txt',
    omitted.map(({ name, reason }) => `${name}: ${reason}\n`).join(''),
  );
  const files = [...parts, list].flatMap(({ name, content }) => {
    if (content === null) return [];
    const text =
      typeof content === 'string' ? remove(content) : formatXml(cibWithoutSecrets(content, remove));
    return { name: `geobooth-report/${name}`, bytes: Buffer.from(text) };
  });
  return { files, omitted };
}

function collectConfig(name: string, path: string): BundlePart {
  const bytes = readConfigBytes(path);
  return bytes.ok
    ? collected(name, Buffer.from(bytes.value).toString())
    : notCollected(name, bytes.error.message);
}

async function collectAnswer(stateDir: string, route: string): Promise<BundlePart> {
  const question = { method: 'GET', path: `/${route}`, timeoutMs: REQUEST_MS } as const;
  const answer = await askApi(localPeer(stateDir), { ...question, answer: Type.Unknown() });
  const name = `${route}.json`;
  return answer.ok
    ? collectedJson(name, answer.value)
    : notCollected(name, answer.error.problems.map(({ message }) => message).join('; '));
}
