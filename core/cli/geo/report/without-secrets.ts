/** Removes keys, tokens and passwords from texts, for support bundles. */
import { attribute, type XmlElement } from '../../../cluster/xml/element.ts';

const REMOVED = '(removed)';
/** Names of parameters and options whose values are secret. */
const secretName =
  /pass|pwd|secret|token|credential|private|community|(?:^|[-_.])(?:key|pw|pin|auth)$/i;
/** Shorter values could be ordinary words, and removing them would make the text unreadable. */
const SECRET_CHARACTERS_MIN = 4;

export const isSecretName = (name: string): boolean => secretName.test(name);

/** Returns the document without the values of secret names, and the removed values. */
export function takeSecrets(root: XmlElement): {
  readonly clean: XmlElement;
  readonly secrets: readonly string[];
} {
  const secrets: string[] = [];
  const cleaned = (of: XmlElement): XmlElement => {
    const isSecret = isSecretName(attribute(of, 'name') ?? '');
    return {
      ...of,
      attributes: of.attributes.map(([name, value]) => {
        if (!isSecret || name !== 'value') return [name, value];
        secrets.push(value);
        return [name, REMOVED];
      }),
      children: of.children.map((child) => (child.kind === 'element' ? cleaned(child) : child)),
    };
  };
  return { clean: cleaned(root), secrets };
}

/**
 * Removes all known secrets, the values of secret names in `NAME=VALUE` and `--NAME VALUE`, passwords in
 * addresses (`https://user:password@host`), and the paths of webhooks, which often contain a token.
 */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  const known = [...new Set(secrets.flatMap(spellings))]
    .filter(({ length }) => length >= SECRET_CHARACTERS_MIN)
    // Longest first, because a secret may be part of another one.
    .toSorted((a, b) => b.length - a.length);
  return known
    .reduce((left, secret) => left.replaceAll(secret, REMOVED), text)
    .replace(/(\bwebhook\s*=\s*"?https?:\/\/[^\s/?#"]+[/?#])[^\s"]+/g, `$1${REMOVED}`)
    .replace(/(:\/\/[^\s:/@"]*:)[^\s/@"]+@/g, `$1${REMOVED}@`)
    .replace(/([\w.-]+)(\s*=\s*)([^\s"'<>,;]+)/g, (whole, name: string, sign: string) =>
      isSecretName(name) ? `${name}${sign}${REMOVED}` : whole,
    )
    .replace(/(--?[\w-]+)(\s+)([^\s-]\S*)/g, (whole, name: string, space: string) =>
      isSecretName(name) ? `${name}${space}${REMOVED}` : whole,
    );
}

/** A secret as plain text, escaped for XML, and escaped for JSON. */
const spellings = (secret: string): readonly string[] => [
  secret,
  secret
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;'),
  JSON.stringify(secret).slice(1, -1),
];
