/**
 * Loads the HTTP application at the first request, so that a member that gets none starts faster and
 * needs less memory.
 */
import type { RequestListener, ServerResponse } from 'node:http';
import type { App } from './app.ts';

export interface LateApp {
  /** The first requests wait until the application is loaded. */
  readonly listener: RequestListener;
  readonly close: () => Promise<void>;
}

/** If building fails, `onFailure` is called once, and every request gets status 500. */
export function lateApp(build: () => Promise<App>, onFailure: (reason: unknown) => void): LateApp {
  let building: Promise<App | null> | null = null;
  const loaded = (): Promise<App | null> =>
    (building ??= build().catch((thrown: unknown) => {
      onFailure(thrown);
      return null;
    }));
  return {
    listener: (request, response) => {
      void loaded().then((app) => {
        if (app === null) refuse(response);
        else app.routing(request, response);
      });
    },
    close: async () => {
      await (await building)?.close();
    },
  };
}

function refuse(response: ServerResponse): void {
  response.writeHead(500, { connection: 'close', 'content-length': 0 }).end();
}
