import type { ServerUuid } from "@concordat/replica";
import type { TokenContent } from "../../request/client-token.js";
import { SyncProblem } from "../../request/sync-problem.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { formatMark } from "./token-marks.js";

/** Ten digits of a hash of the issuing domain follow this prefix. The remaining digits of the mark have no meaning. */
const PREFIX = "ffffffd0";

/** The length of the prefix and the hash in a formatted mark. */
const SIGNIFICANT_LENGTH = 21;

/** Every request needs the mark of its node's domain several times. */
let latest: { readonly domainUuid: string; readonly mark: ServerUuid } | undefined;

export const isDomainMark = (mark: string): boolean => mark.startsWith(PREFIX);

/** Returns the mark that ties a client to a domain, which is the database that the nodes of one cluster share. */
export const domainMarkOf = (domainUuid: string): ServerUuid => {
  if (latest?.domainUuid !== domainUuid)
    latest = { domainUuid, mark: formatMark((PREFIX + hashedUuid("domain", domainUuid).slice(-10)).padEnd(32, "0")) };
  return latest.mark;
};

/** Returns whether another domain has issued a token. A change token names no domain, and is never foreign. */
export const isForeign = ({ marks }: TokenContent, domainUuid: string): boolean =>
  marks.find(isDomainMark)?.startsWith(domainMarkOf(domainUuid).slice(0, SIGNIFICANT_LENGTH)) === false;

/**
 * Refuses a client of another database. A response would replace its entries, which may be their last copy.
 *
 * @throws SyncProblem `wrong_database`
 */
export const expectOwnDomain = (token: TokenContent | undefined, domainUuid: string): void => {
  if (token === undefined || !isForeign(token, domainUuid)) return;
  throw new SyncProblem(
    "wrong_database",
    "This device has synced with another database than the one that the server has now. The device keeps its data. " +
      "If the server has lost its data directory, put the directory back or restore a backup. " +
      "If the database was replaced on purpose, call switchDatabase() on the client. " +
      "During development, you can also clear the site's data in the browser.",
  );
};
