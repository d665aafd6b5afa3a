/** What the file wants of a site, what a site has, and how the two differ. All of it travels between hosts. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { kindOf } from '../base/data-kind-name.ts';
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

/** The fields that say whose data a record is about. A kind adds fields of its own to each record. */
export const dataFields = { kind: Type.Optional(text), ticket: text };

export const WantedData = Type.Object({
  ...dataFields,
  /** The parameters of its resource. */
  parameters: Texts,
  settings: Values,
  line: Type.Integer(),
});
export type WantedData = Static<typeof WantedData>;

const FoundData = Type.Object({
  ...dataFields,
  parameters: Texts,
  /** The settings whose values are from files. */
  secrets: words,
  /** Such as `disabled`. */
  fault: orNull(text),
});
export type FoundData = Static<typeof FoundData>;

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
  databases: Type.Array(WantedData),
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
  databases: Type.Array(FoundData),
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

/** The resource that replicates the data of a ticket. */
export const dataResourceId = (data: Pick<WantedData, 'kind' | 'ticket'>): string =>
  `${kindOf(data)}-${data.ticket.replaceAll('/', '-')}`;

/** How a kind of data appears in a cluster and in comparisons. `data-kind.ts` has the rest. */
export interface DataResource {
  /** Its key in the ring file, and its agent of the provider `geobooth`. */
  readonly name: string;
  /** The name of the product. */
  readonly title: string;
  /** What the differences call it, such as `database`. */
  readonly noun: string;
  /** The parameters on which all sites should agree, by their keys in the ring file. */
  readonly comparedFacts: (parameters: Texts) => Texts;
  /** Its setup takes over data that is in use without a stop. */
  readonly adoptsInUse?: true;
  /** The promotable resource that its setup is going to create, as far as orders and stop times depend on it. */
  readonly plannedResource: (
    wanted: WantedData,
    isPacemaker: boolean,
  ) => { readonly parameters: Texts; readonly meta: Texts; readonly clone: Texts };
}

export const dataAgent = ({ name }: Pick<DataResource, 'name'>): string => `ocf:geobooth:${name}`;

/** undefined: only a newer release has that kind. */
export const kindFor = <Kind extends Pick<DataResource, 'name'>>(
  kinds: readonly Kind[],
  data: { readonly kind?: string | undefined },
): Kind | undefined => kinds.find(({ name }) => name === kindOf(data));
