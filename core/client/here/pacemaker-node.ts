/** Tells whether this host is a node of a Pacemaker cluster. */
import { existsSync } from 'node:fs';

/** Exists on every host that has ever run as a node of a Pacemaker cluster. */
export const PACEMAKER_CIB = '/var/lib/pacemaker/cib/cib.xml';

export const isPacemakerNode = (): boolean => existsSync(PACEMAKER_CIB);
