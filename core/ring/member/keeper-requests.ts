/** The requests that the daemon of a site serves for its keepers, and the answer to each of them. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { CopiesDocument } from './copies-document.ts';
import { KeeperReport, sealedText } from './keeper-report.ts';

const text = Type.String({ maxLength: 1000 });

const ComingMove = Type.Object({ id: Type.String({ maxLength: 64 }), from: text, to: text });
export type ComingMove = Static<typeof ComingMove>;

export const KeeperRequest = Type.Object({
  ticket: text,
  /** From the keeper. */
  report: Type.Optional(KeeperReport),
  /** The answer waits for a few seconds while the view has this version. */
  known: Type.Optional(text),
  /** From the member that is about to move the ticket. It must be repeated. */
  move: Type.Optional(ComingMove),
  /** The id of a move that an operator has forced to this site, although its host differs. It must be repeated. */
  forcedMove: Type.Optional(text),
  /** The id of a move that has ended, so that no keeper goes on to hold clients for it. */
  endedMove: Type.Optional(text),
  /** From a command, for the keeper. */
  order: Type.Optional(sealedText),
});
export type KeeperRequest = Static<typeof KeeperRequest>;

export const KeeperView = Type.Object({
  version: text,
  copies: CopiesDocument,
  /** Absent: the ring has none, or an operator has discarded it. */
  floor: Type.Optional(text),
  isFloorWaived: Type.Boolean(),
  /** An operator has forced the ticket to this site, although its host differs. Unlike a waiver, this accepts no loss of data. */
  isForced: Type.Optional(Type.Boolean()),
  /**
   * When the resources of this site begin to stop unless the lease is renewed; 0: they must not run. Absent: the daemon has just started,
   * or the ticket is held without a quorum. It is no part of `version`.
   */
  stopsInMs: Type.Optional(Type.Number({ minimum: 0 })),
  /** False: a member is too old for a first floor, or the ticket is held without a quorum. */
  takesFloor: Type.Boolean(),
  /** In the order of `copies.sites`. */
  sites: Type.Array(
    Type.Object({
      isRemoved: Type.Boolean(),
      isTooOld: Type.Boolean(),
      /** Messages of its daemon arrive here. Absent: the release of this daemon is older than 0.14.0. */
      isPresent: Type.Optional(Type.Boolean()),
      /** Its note is no sign of life any more. */
      isOverdue: Type.Optional(Type.Boolean()),
      /** Its daemon answers, and knows of nothing that would keep its keeper from writing a note. */
      isNoteExpected: Type.Optional(Type.Boolean()),
      /** Its cluster answers, and does not have the resource of the keeper. */
      hasNoServer: Type.Optional(Type.Boolean()),
      note: Type.Optional(sealedText),
    }),
  ),
  move: Type.Optional(ComingMove),
  order: Type.Optional(sealedText),
});
export type KeeperView = Static<typeof KeeperView>;

/** How long an answer waits for a change. */
export const KEEPER_WAIT_MS = 5000;
