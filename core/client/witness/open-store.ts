/** Opens the store of a witness. */
import type { OnSasToken } from './credential-program.ts';
import type { ObjectStore } from './object-store.ts';
import type { WitnessSettings } from './settings.ts';

/** Loads the HTTP client, which a ring without a witness does not need. */
export const openStore = async (
  settings: WitnessSettings,
  onSasToken?: OnSasToken,
): Promise<ObjectStore> => (await import('./http-store.ts')).httpStore(settings, onSasToken);

/** Opens the store for one use. */
export async function withStore<T>(
  settings: WitnessSettings,
  use: (store: ObjectStore) => Promise<T>,
): Promise<T> {
  const store = await openStore(settings);
  try {
    return await use(store);
  } finally {
    await store.close();
  }
}
