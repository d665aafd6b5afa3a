/** Makes Node print source lines when a program crashes. The build adds this module to every program. */
import { sourceStack } from './source-stack.ts';

// One program can load another, as boothd does.
if (process.listenerCount('uncaughtExceptionMonitor') === 0) {
  process.on('uncaughtExceptionMonitor', (thrown: unknown) => {
    for (const error of [thrown, thrown instanceof Error ? thrown.cause : null]) {
      // An error of another thread has been translated there, and cannot be changed.
      if (error instanceof Error && error.stack !== undefined)
        Reflect.set(error, 'stack', sourceStack(error.stack));
    }
  });
}
