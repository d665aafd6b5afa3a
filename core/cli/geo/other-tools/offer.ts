/** Words an answer to a command of another tool: a command of geo with the same meaning, or where to read on. */
import { shellWord } from '../cib-access/command-lines.ts';

/** The words typed behind the name become a command, or a sentence with commands. */
export type Instead = (words: readonly string[]) => string;

type Part = string | readonly string[] | undefined;

/** A command in quotation marks, ready for the shell. */
export const offer = (start: string, ...parts: readonly Part[]): string =>
  `"${['geo', start, ...parts.flatMap((part) => part ?? []).map(shellWord)].join(' ')}"`;

export const ticketCommand = (verb: string): string =>
  verb === 'grant' || verb === 'revoke' ? verb : `booth ticket ${verb}`;

/** A command that drops a typed word would change the cluster in a way that nobody asked for. */
export const noMatch = (topic: string): string =>
  `read "geo help ${topic}": geo cannot translate these arguments exactly`;

/** Not `$id=…`, which is a word of crmsh itself, nor an empty value, which geo takes for a removal. */
export const isPair = (word: string): boolean => /^\w[^=]*=./s.test(word);

export const isName = (word: string): boolean => /^\w[\w.-]*$/.test(word);

export const byPcs = (...words: readonly string[]): string =>
  `"pcs stonith ${words.map(shellWord).join(' ')}" at a Pacemaker cluster; geo fences no other node`;
