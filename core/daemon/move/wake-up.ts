/** Lets a loop wait for its next look, and wakes it earlier when something has happened. */
export interface Bell {
  readonly ring: () => void;
  /** Resolves after `spanMs`, or as soon as the bell has rung since the last wait. */
  readonly wait: (spanMs: number) => Promise<void>;
}

export function newBell(): Bell {
  let hasRung = false;
  let wake: () => void = () => undefined;
  return {
    ring: () => {
      hasRung = true;
      wake();
    },
    wait: async (spanMs) => {
      let timer: NodeJS.Timeout | undefined;
      if (!hasRung) {
        await new Promise<void>((resolve) => {
          wake = resolve;
          timer = setTimeout(resolve, spanMs);
        });
      }
      clearTimeout(timer);
      hasRung = false;
    },
  };
}
