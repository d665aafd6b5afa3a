/** A terminal that keeps what is printed: each stream by itself, and both as one `text`. */
export function recordingTerminal({ isOutWatched = false } = {}) {
  const printed = { out: '', err: '', text: '' };
  const printTo = (stream: 'out' | 'err') => (part: string) => {
    printed[stream] += part;
    printed.text += part;
  };
  const terminal = { out: printTo('out'), err: printTo('err'), isWatched: false, isOutWatched };
  return { terminal, printed };
}
