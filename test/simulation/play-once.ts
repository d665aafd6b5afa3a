/** Lets several tests judge the same run, in any order, without playing it again. */
export function playOnce<Key, Result>(play: (key: Key) => Promise<Result>) {
  const runs = new Map<Key, Promise<Result>>();
  return (key: Key): Promise<Result> => {
    const run = runs.get(key) ?? play(key);
    runs.set(key, run);
    return run;
  };
}
