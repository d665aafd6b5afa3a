/** What a keeper knows about its host and that of the primary. It is part of its note, and is kept on its disk. */
import * as Type from 'typebox';
import type { Static } from 'typebox';

const [text, flag, texts] = [Type.String(), Type.Boolean(), Type.Array(Type.String())];

/** How one host sorts with one collation. */
export const SortOrder = Type.Object({
  /** As the library reports it; empty: it reports none, as for C.UTF-8. */
  version: text,
  /** A digest of a sorted sample, which also reveals a change that has no version. */
  sample: text,
});
export type SortOrder = Static<typeof SortOrder>;

export const Certificate = Type.Object({
  fingerprint: text,
  /** The organisation, so that two intermediate certificates of one authority count as the same. */
  issuer: text,
  /** `placeholder`: one that Debian or geobooth creates for every host. */
  kind: Type.Enum(['issued', 'self-signed', 'placeholder']),
  /** Its DNS names. */
  names: texts,
  isValid: flag,
});
export type Certificate = Static<typeof Certificate>;

/** What the keeper of the primary tells the others. It has no values of settings or variables, which may be secret. */
export const HostProfile = Type.Object({
  /** The ids of the needs that this host does not meet. */
  lacks: texts,
  /** The ids of the guessed needs that it meets. */
  has: texts,
  /** For each collation on which an index depends, by a name such as `libc en_US.UTF-8 (UTF8)`. */
  orders: Type.Record(text, SortOrder),
  /** The collations of indexes whose measurement has failed. Absent before 0.14.0, like the next two. */
  unmeasured: Type.Optional(texts),
  /** Some of the databases whose catalogs could not be read. */
  unread: Type.Optional(texts),
  /** The versions of the libraries that sort, such as `glibc 2.36, ICU 72`. */
  sortsWith: Type.Optional(text),
  /** null: TLS is off. */
  certificate: Type.Union([Certificate, Type.Null()]),
  /** The names of the variables that the server gets. */
  variables: texts,
  /** The output plugins of its logical slots. */
  plugins: texts,
});
export type HostProfile = Static<typeof HostProfile>;

/** A need that this host does not meet. */
export const Lack = Type.Object({
  id: text,
  /**
   * `guess`: it counts only if the primary meets it. `need`: it counts unless the primary lacks it too. `access`: it always counts.
   * `unknown`: it could not be checked.
   */
  kind: Type.Enum(['guess', 'need', 'access', 'unknown']),
  problem: text,
  remedy: text,
});
export type Lack = Static<typeof Lack>;

export const HostCheck = Type.Object({
  profile: HostProfile,
  lacks: Type.Array(Lack),
  /** For each entry of `profile.orders`: the version that a catalog records, if possible one that differs, and the databases. */
  uses: Type.Record(text, Type.Object({ recorded: text, databases: texts })),
  /** The major version of the ICU library with which the server ran; empty: none. */
  icu: text,
});
export type HostCheck = Static<typeof HostCheck>;

export const HostRecord = Type.Object({
  /** null: no check has ended yet. */
  own: Type.Union([HostCheck, Type.Null()]),
  /** The host on which the data was last written; null: unknown. */
  primary: Type.Union([HostProfile, Type.Null()]),
  /** The collations whose order changed when this site became the primary, although no catalog shows it. */
  unrebuilt: texts,
});
export type HostRecord = Static<typeof HostRecord>;

export const emptyHostRecord: HostRecord = { own: null, primary: null, unrebuilt: [] };
