/** Releases before 0.8.0 have only one kind of data, and do not name it in what they send. */
export const kindOf = (data: { readonly kind?: string | undefined } | undefined): string =>
  data?.kind ?? 'postgres';
