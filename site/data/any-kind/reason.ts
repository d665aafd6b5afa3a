/** Turns failures into text. */

/** Each kind of data gives it a code of its own. */
export interface Refusal {
  readonly message: string;
}

export const reasonOf = (thrown: unknown): string =>
  thrown instanceof Error ? thrown.message : String(thrown);

/** The messages of one or more problems, as one text. */
export const messageOf = (problems: Refusal | readonly Refusal[]): string =>
  [problems]
    .flat()
    .map(({ message }) => message)
    .join('; ');
