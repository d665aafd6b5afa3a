/** Lets an operator settle a split brain in favour of the holder. */
import { ringRecordOf } from '../decide/ring-record.ts';
import { allSetups, sinceBootMs, writeNote } from '../host/notes.ts';
import { stateOf } from '../host/tools.ts';
import { WAIT_MS, waitFor, type WorkFor } from './host-operation.ts';

export const replaceData =
  (isConfirmed: boolean): WorkFor =>
  (site) => {
    const { ticket, view } = site;
    const { resource } = allSetups().find((one) => one.ticket === ticket) ?? {};
    if (resource === undefined)
      throw new Error(
        `no DRBD resource of ticket "${ticket}" runs on this host; to set one up: geo drbd protect ${ticket} RESOURCE`,
      );
    const holder = ringRecordOf(view)?.otherHolder;
    if (holder?.note?.serves !== true)
      throw new Error(
        `the other site does not run the service with a disk of its own, so nothing could replace the data here; see "geo status ${ticket}"`,
      );
    const isConnected = (): boolean => stateOf(resource)?.link === 'connected';
    const results = [
      `${resource} follows ${holder.address}; "geo drbd status ${ticket}" shows how far it has caught up`,
    ];
    if (isConnected()) return Promise.resolve({ steps: [], results });
    const what = `discard the writes to ${resource} that only this site has`;
    if (!isConfirmed)
      throw new Error(`${resource} is not connected; to ${what}, add --replace-data`);
    const action = async (signal: AbortSignal): Promise<void> => {
      writeNote(resource, 'replace', String(sinceBootMs() + WAIT_MS));
      const awaited = `DRBD to connect; if its link works and "dmesg" reports unrelated data, erase this disk with "drbdadm detach ${resource}; drbdadm create-md ${resource}"`;
      await waitFor(site, awaited, signal, isConnected).finally(() =>
        writeNote(resource, 'replace', null),
      );
    };
    return Promise.resolve({ steps: [{ what, action }], results });
  };
