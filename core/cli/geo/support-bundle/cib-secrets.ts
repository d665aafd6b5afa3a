/** Finds and removes the secrets of a CIB. It works on the tree, so that the result is still valid XML. */
import {
  attribute,
  type XmlAttribute,
  type XmlElement,
  type XmlNode,
} from '../../../cluster/xml/element.ts';
import {
  isSecretName,
  REMOVED,
  secretsIn,
  type RemoveSecrets,
} from '../../../host/without-secrets.ts';

/** These hashes cover all parameters of a resource, so they would allow guessing its password offline. */
const isDigest = (name: string): boolean => /^op-(?:\w+-)?digest$|^#digests-/.test(name);

/** The encrypted state of a site has its private key and tokens. The short `geobooth-site-standby` is no secret. */
const isSiteState = (name: string, value: string): boolean =>
  name.startsWith('geobooth-site-') && /^[\w-]{38}/.test(value);

/** The names of these counters contain the name of a resource, which may be `passbolt` or `token-service`. */
const isAboutResource = (name: string, value: string): boolean =>
  /^(?:master|fail-count|last-failure)-/.test(name) &&
  /^-?(?:\d+|INFINITY)$/.test(value) &&
  !/pass(?:word|wd)?$|pin$/i.test(name);

function isSecret(of: XmlElement, [key, value]: XmlAttribute): boolean {
  if (key !== 'value')
    return isSecretName(key) && !['operation_key', 'transition-key'].includes(key);
  const name = attribute(of, 'name') ?? attribute(of, 'attribute') ?? '';
  if (isAboutResource(name, value)) return false;
  const isWebhook = (of.name === 'recipient' || /hook/i.test(name)) && /^https?:/i.test(value);
  return isWebhook || isSecretName(name) || isDigest(name) || isSiteState(name, value);
}

/** The values that must also be removed from every other file. */
export function secretsOfCib(node: XmlNode): readonly string[] {
  if (node.kind !== 'element') return secretsIn(node.text);
  return [
    ...node.attributes.flatMap((one) => (isSecret(node, one) ? one[1] : secretsIn(one[1]))),
    ...node.children.flatMap(secretsOfCib),
  ];
}

export const cibWithoutSecrets = (of: XmlElement, remove: RemoveSecrets): XmlElement => ({
  ...of,
  attributes: of.attributes.map(([key, value]) => [
    key,
    isDigest(key) || isSecret(of, [key, value]) ? REMOVED : remove(value),
  ]),
  children: of.children.map((child) =>
    child.kind === 'element'
      ? cibWithoutSecrets(child, remove)
      : { ...child, text: remove(child.text) },
  ),
});
