import { Connector } from "./connector.js";
import { parseAddress } from "./server-address.js";

const CONNECT_TIMEOUT_MS = 3_000;

/**
 * Returns whether the server at `url` has `data_checksums` turned on. Rejects if the server is unreachable.
 *
 * @internal
 */
export const hasDataChecksums = async (url: string): Promise<boolean> => {
  const connector = new Connector(parseAddress(url), CONNECT_TIMEOUT_MS);
  const { client } = await connector.connect("probe");
  try {
    const [[setting] = []] = await connector.ask(client, "SELECT current_setting('data_checksums')", []);
    return setting === "on";
  } finally {
    await client.end().catch(() => undefined);
  }
};
