/** Indexes items by their keys, so that many searches in one list do not each read all of it. The items keep their order. */
export function lookUpBy<Item, Key>(
  items: Iterable<Item>,
  keysOf: (item: Item) => Iterable<Key>,
): (key: Key) => readonly Item[] {
  const index = new Map<Key, Item[]>();
  for (const item of items)
    for (const key of keysOf(item)) {
      const known = index.get(key);
      if (known === undefined) index.set(key, [item]);
      else known.push(item);
    }
  return (key) => index.get(key) ?? [];
}
