import { lmdbStorage } from "@concordat/storage-lmdb";

/**
 * Replaces the boot marker in a stopped node's data directory, and returns the previous contents. An empty `text`
 * simulates a reboot, and `undefined` leaves the marker unchanged.
 */
export const exchangeBootMarker = async (directory: string, text?: string): Promise<string> => {
  const storage = lmdbStorage(directory);
  await storage.open();
  const previous = storage.marker?.read() ?? "";
  if (text !== undefined) storage.marker?.write(text);
  await storage.close();
  return previous;
};
