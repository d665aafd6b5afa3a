/** Reads the secrets that this host stores, so that a support bundle can remove them wherever they appear. */
import { parseJsonObject } from '../../../base/json.ts';
import { localConfigPath, readConfigBytes } from '../../../client/here/config-file.ts';
import { knownHostsPath } from '../../../client/known-hosts-path.ts';
import { readProfiles } from '../../../client/witness/profiles.ts';
import { witnessFilePath } from '../../../client/witness/settings-file.ts';
import { readXml } from '../../../cluster/xml/read.ts';
import { stateFileOf, stateName } from '../../../host/state-files.ts';
import { secretsOfCib } from './cib-secrets.ts';
import { readWhole, type OwnedFolder } from './owned-folder.ts';
import { isSecretName, secretsIn } from '../../../host/without-secrets.ts';

/** `keyFiles` are the files that consist of one secret. Files with unsafe permissions are read too. */
export function secretsOfConfiguration(
  configPath: string,
  keyFiles: readonly string[],
): readonly string[] {
  const witness = bytesOf(witnessFilePath(configPath));
  const profiles = readProfiles(witness);
  const credentials = (profiles.ok ? [...profiles.value.values()] : [])
    .flatMap((profile) => Object.entries(profile))
    .flatMap(([name, value]) => [...(isSecretName(name) ? [value] : []), ...secretsIn(value)]);
  const files = [configPath, localConfigPath(configPath), knownHostsPath(undefined)].map(bytesOf);
  return [
    ...keyFiles.map(bytesOf).flatMap(keySpellings),
    ...credentials,
    ...[witness, ...files].flatMap((bytes) => secretsIn(bytes.toString())),
  ];
}

/** Includes earlier keys and the passwords of earlier configurations, which old log lines may contain. */
export function secretsOfState(folder: OwnedFolder): readonly string[] {
  const textOf = (name: string): string => {
    const bytes = readWhole(folder, name);
    return bytes.ok ? bytes.value.toString() : '';
  };
  const earlier = [stateName('former-key'), stateName('probation')].map(
    (name) => parseJsonObject(textOf(name))['key'],
  );
  const keys = [textOf(stateName('key-in-use')), ...earlier].filter(
    (key) => typeof key === 'string',
  );
  const secretFiles = folder.names.filter((name) => stateFileOf(name)?.report === 'secret');
  return [
    ...keys.flatMap((key) => keySpellings(Buffer.from(key, 'base64'))),
    ...[...secretFiles, stateName('cib.xml')].flatMap((name) => {
      const text = textOf(name);
      const cib = readXml(text, name);
      return cib.ok ? secretsOfCib(cib.value) : secretsIn(text);
    }),
  ];
}

function bytesOf(path: string): Buffer {
  const bytes = readConfigBytes(path);
  return Buffer.from(bytes.ok ? bytes.value : []);
}

/** White space around a key that is text is not part of the key. */
const keySpellings = (key: Buffer): readonly string[] =>
  [key, Buffer.from(key.toString('latin1').trim(), 'latin1')].flatMap((bytes) =>
    (['utf8', 'latin1', 'hex', 'base64'] as const).map((encoding) => bytes.toString(encoding)),
  );
