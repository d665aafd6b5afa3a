/** Names a character that makes a path look right although it is not. Such characters come from copied text. */

/** Empty: the path has none. */
export function invisibleHint(path: string): string {
  const point = /(?! )[\p{Z}\p{Cf}\p{Cc}]/u.exec(path)?.[0].codePointAt(0);
  if (point === undefined) return '';
  const name = point === 0xa0 ? 'a no-break space' : 'an invisible character';
  return `; its path contains ${name} (U+${point.toString(16).toUpperCase().padStart(4, '0')}), so type that line again`;
}
