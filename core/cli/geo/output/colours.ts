/** Colours for texts that tell how something stands. They only support the words. */
import type { Severity } from '../../../base/problem.ts';

export type Paint = (weight: Severity, text: string) => string;

const colours: Readonly<Record<Severity, string>> = {
  good: '\u001b[32m',
  notice: '',
  warning: '\u001b[33m',
  error: '\u001b[31m',
};

export const plain: Paint = (_, text) => text;
export const coloured: Paint = (weight, text) =>
  colours[weight] === '' ? text : `${colours[weight]}${text}\u001b[0m`;
