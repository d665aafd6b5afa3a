/** What the file wants of a site, what a site has, and how the two differ. All of it travels between hosts. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';

const [text, flag] = [Type.String(), Type.Boolean()];
const words = Type.Array(text);

export const Texts = Type.Record(text, text);
export type Texts = Static<typeof Texts>;

export const Lists = Type.Record(text, words);
export type Lists = Static<typeof Lists>;

/** By action. */
const Operations = Type.Record(text, Type.Array(Texts));
export type Operations = Static<typeof Operations>;

/** Names with values, of which some are not written in the file. */
export const Values = Type.Object({
  values: Texts,
  /** Their values are from files, and are never shown. */
  secrets: words,
  /** The site keeps the values that it has. */
  kept: words,
});
export type Values = Static<typeof Values>;

const resourceFields = {
  name: text,
  ticket: text,
  agent: text,
  /** Only those that differ from what the agent recommends. */
  operations: Operations,
  meta: Texts,
  clone: orNull(Texts),
  /** null: the usual one. */
  lossPolicy: orNull(text),
  after: words,
};

const WantedResource = Type.Object({
  ...resourceFields,
  /** Its previous name. */
  was: Type.Optional(text),
  parameters: Values,
  line: Type.Integer(),
  parameterLines: Type.Record(text, Type.Integer()),
});
export type WantedResource = Static<typeof WantedResource>;

const TiedResource = Type.Object({
  ...resourceFields,
  parameters: Texts,
  secrets: words,
  allOperations: Operations,
  /** `geo apply` has created it. */
  isOwn: flag,
});
export type TiedResource = Static<typeof TiedResource>;

export const WantedDatabase = Type.Object({
  ticket: text,
  pgdata: orNull(text),
  waldir: orNull(text),
  node: orNull(text),
  /** The parameters of the database resource. */
  parameters: Texts,
  settings: Values,
  line: Type.Integer(),
});
export type WantedDatabase = Static<typeof WantedDatabase>;

/** How the file wants a site to differ from the others; see `cluster/cib/edit/apply-notes.ts`. */
const Overrides = Type.Record(
  text,
  Type.Object({ keys: Type.Record(text, words), omitted: words }),
);

export const WantedSite = Type.Object({
  /** The tickets in the ring file. */
  tickets: words,
  /** The previous name of each renamed ticket, by its new name. Absent if there is none. */
  renamedTickets: Type.Optional(Texts),
  resources: Type.Array(WantedResource),
  databases: Type.Array(WantedDatabase),
  properties: Texts,
  /** A key with several lines has them in one value. */
  settings: Values,
  /** The programs of `before-acquire-handler`. */
  handlers: words,
  ignored: words,
  prunes: flag,
  /** The caller keeps a resource from running twice while it changes its ticket. Release 0.6.0 does not. */
  mayChangeTickets: Type.Optional(flag),
  /** By ticket. Release 0.6.0 does not send it. */
  overrides: Type.Optional(Overrides),
});
export type WantedSite = Static<typeof WantedSite>;

export const noValues: Values = { values: {}, secrets: [], kept: [] };

export const nothingWanted: WantedSite = {
  tickets: [],
  resources: [],
  databases: [],
  properties: {},
  settings: noValues,
  handlers: [],
  ignored: [],
  prunes: false,
};

/** Anything that can be compared. */
export const Part = Type.Object({
  kind: text,
  name: text,
  /** The ticket whose service it belongs to. */
  ticket: orNull(text),
  facts: Texts,
  /** Keys of `facts`. */
  secrets: words,
});
export type Part = Static<typeof Part>;

export const FoundCluster = Type.Object({
  isPacemaker: flag,
  resources: Type.Array(TiedResource),
  databases: Type.Array(
    Type.Object({
      ticket: text,
      parameters: Texts,
      /** The settings whose values are from files. */
      secrets: words,
      /** Such as `disabled`. */
      fault: orNull(text),
    }),
  ),
  /** The file does not set these, but sites of one kind should agree on them. */
  traits: Type.Array(Part),
  /** The primitives of each ticket, including those that a file cannot express. */
  tied: Type.Record(text, words),
  properties: Texts,
  /** What a file cannot express. */
  others: Type.Array(Part),
  /** By ticket, as the last `geo apply` has noted them. Release 0.6.0 does not send it. */
  overrides: Type.Optional(Overrides),
});
export type FoundCluster = Static<typeof FoundCluster>;

export const Difference = Type.Object({
  kind: text,
  name: text,
  ticket: orNull(text),
  /** `unlisted`: it is not in the file, and stays. */
  state: Type.Enum(['created', 'changed', 'removed', 'unlisted']),
  details: Type.Array(
    Type.Object({ key: text, from: orNull(text), to: orNull(text), isSecret: flag }),
  ),
  remark: Type.Optional(text),
});
export type Difference = Static<typeof Difference>;

export const databaseId = (ticket: string): string => `postgres-${ticket.replaceAll('/', '-')}`;
