/** Finds keys, tokens and passwords in texts and removes them, for support bundles. */
import { unescape } from 'node:querystring';

export const REMOVED = '(removed)';

/** The end of a name whose value is secret. Every repetition is bounded, because logs can contain anything. */
const NAME = String.raw`(?:(?:pass(?!ive|through)|pwd|secret|token|credential|private|community)[\w.-]{0,64}(?<!timeout|interval|ttl|retries)|(?:api|access|account|auth)key|access_key_id|(?<![a-z0-9])(?:key|pw|pin|auth|sig|signature))`;
const secretName = new RegExp(`${NAME}$`, 'i');

export const isSecretName = (name: string): boolean => secretName.test(name);

/** The first form is a quoted value within a JSON string. */
const QUOTED = String.raw`\\"(.{1,4096}?)\\"|"((?:[^"\\\n]|\\.){1,4096})"|'((?:[^'\\\n]|\\.|''){1,4096})'`;
const VALUE = String.raw`(?:${QUOTED}|((?:[^\s"\\]|\\[^"]){1,4096}))`;

/** In each pattern, the group that has matched is the secret. */
const patterns: readonly RegExp[] = [
  String.raw`${NAME}[ \t]{0,64}=[ \t]{0,64}${VALUE}`,
  String.raw`(?<![\w-])-[\w-]{0,64}?${NAME}[ \t]{1,64}(?![-=])${VALUE}`,
  // Only strings are removed from JSON, because a fencing token is a number and no secret.
  String.raw`${NAME}\\?": ?(?:${QUOTED})`,
  String.raw`\bname=\\?["'][\w.-]{0,64}?${NAME}\\?["'][^<>]{0,256}?\svalue=(?:${QUOTED})`,
  String.raw`pass(?:word|wd|phrase): ${VALUE}`,
  String.raw`\b(?:mysql|mariadb)[^\n]{0,256}? -p(?!\d{1,5}\b)${VALUE}`,
  String.raw`\bhttps?://([^\s:/"@]{1,1024})@`,
  String.raw`\b(?:password|identified by) (?='|\\")(?:${QUOTED})`,
  String.raw`(?:\bauthorization: ?(?:\w{1,16} )?|\bx-[\w-]{0,32}${NAME}: ?)([\w.~+/=-]{1,4096})`,
  String.raw`://[^\s:/"]{0,256}:([^\s"]{1,1024})@`,
  String.raw`(?<!\S)(?:-u|--user)[ =]['"]?[^\s:]{1,64}:([^\s'"]{1,1024})`,
  // The path of a webhook often is its only credential.
  String.raw`\bwebhook[ \t]{0,64}=[ \t]{0,64}"?https?://[^\s/?#"]{1,512}[/?#]([^\s"]{1,4096})`,
  // A token, a session or an invitation of geobooth ends with ID.SECRET.
  String.raw`(?<![\w-])[\w-]{12}\.([\w-]{43})(?![\w-])`,
  // A private key may lack its end, or its beginning if the log was cut there.
  String.raw`BEGIN [A-Z ]{0,16}PRIVATE KEY-----([^]{1,16384}?(?=-----END)|[\w+/=\s\\]{1,16384})`,
  String.raw`^((?:(?!-----BEGIN)[^]){1,16384}?)-----END [A-Z ]{0,16}PRIVATE KEY`,
].map((source) => new RegExp(source, 'dgi'));

type Range = readonly [start: number, end: number];

function* secretRanges(text: string): Generator<Range> {
  for (const pattern of patterns) {
    for (const { indices } of text.matchAll(pattern)) {
      const range = indices?.slice(1).find(Boolean);
      if (range !== undefined) yield range;
    }
  }
}

/** The values that their context marks as secret. In a connection string, a value may end at a separator. */
export const secretsIn = (text: string): readonly string[] =>
  [...secretRanges(text)]
    .map((range) => text.slice(...range))
    .flatMap((value) => [value, ...value.split(/[;,&']/, 1)]);

/** Short values and switches could be ordinary words, and removing them everywhere would make a text unreadable. */
const isDistinctive = (value: string): boolean =>
  value.length >= 4 && !/^(?:true|false|null|none)$/i.test(value);

/** A numeric password also occurs by chance within times and sizes. */
const isPartOfNumber = (text: string, at: number, secret: string): boolean =>
  /^\d+$/.test(secret) && /\d/.test(text.charAt(at - 1) + text.charAt(at + secret.length));

export type RemoveSecrets = (text: string) => string;

/** Returns a function that removes the known secrets, and whatever `secretsIn` finds. */
export function secretRemover(secrets: readonly string[]): RemoveSecrets {
  const lines = secrets.flatMap((secret) => [
    secret,
    ...secret.split('\n').map((line) => line.trim()),
  ]);
  const known = [...new Set(lines.filter(isDistinctive).flatMap(spellings))].filter(isDistinctive);
  return (text) => {
    // Everything is found before anything is replaced, because secrets and their names may overlap.
    const isSecret = new Uint8Array(text.length + 1);
    for (const range of secretRanges(text)) isSecret.fill(1, ...range);
    for (const secret of known) {
      for (let at = text.indexOf(secret); at >= 0; at = text.indexOf(secret, at + secret.length))
        if (!isPartOfNumber(text, at, secret)) isSecret.fill(1, at, at + secret.length);
    }
    const kept: string[] = [];
    let from = 0;
    for (let at = isSecret.indexOf(1); at >= 0; at = isSecret.indexOf(1, from)) {
      kept.push(text.slice(from, at));
      from = isSecret.indexOf(0, at);
    }
    return [...kept, text.slice(from)].join(REMOVED);
  };
}

/** A secret as plain text, as XML, JSON and URLs spell it, and as an agent with a Latin-1 locale prints it. */
const spellings = (secret: string): readonly string[] => [
  secret,
  secret
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;'),
  JSON.stringify(secret).slice(1, -1),
  encodeURIComponent(Buffer.from(secret).toString()),
  unescape(secret),
  secret.normalize('NFC'),
  secret.normalize('NFD'),
  Buffer.from(secret, 'latin1').toString(),
];
