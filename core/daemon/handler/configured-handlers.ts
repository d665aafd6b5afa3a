/** Runs before-acquire handlers with the settings in force, which a reload may change. */
import { mayTryHandler } from '../../ring/config/local-config.ts';
import { handlerWatch, type HandlerWatch } from './handler-watch.ts';
import type { DaemonSettings } from '../settings.ts';

/** Less than a shutdown step may take; otherwise a handler that ignores TERM would outlive the daemon. */
const GRACE_MS = 3000;

export interface ConfiguredHandlers {
  readonly handlers: HandlerWatch;
  /** Call it with the new settings after a reload. */
  readonly follow: (settings: Pick<DaemonSettings, 'local'>) => void;
}

export function configuredHandlers(settings: DaemonSettings): ConfiguredHandlers {
  let { local } = settings;
  const mayTry = (ticket: string): boolean => mayTryHandler(local, ticket);
  return {
    handlers: handlerWatch({ environment: process.env, graceMs: GRACE_MS, mayTry }),
    follow: (changed) => {
      ({ local } = changed);
    },
  };
}
