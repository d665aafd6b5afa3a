/** Puts the reason why a site delays the start of a service into words. */
import type { StartWait } from './start-wait.ts';

const causes: Readonly<Record<StartWait['cause'], string>> = {
  stopping: 'is still stopping the service',
  stuck: 'has failed to stop the service',
  unread: 'has not read its cluster yet and may still run the service',
  silent: 'has not confirmed that the service has stopped there',
  undeclared: 'cannot confirm that the service has stopped there',
};

/** `192.0.2.1 is still stopping the service`. */
export const waitCause = ({ site, cause }: StartWait): string =>
  site === null
    ? 'a site that does not answer may still run the service'
    : `${site} ${causes[cause]}`;
