import { keyOfPart, type PartName, PROTOCOL_LIMITS } from "@concordat/client/protocol";
import { DistinctWarnings } from "../request/distinct-warnings.js";
import type { UserRights } from "../request/user-rights.js";

const WARNING_SHARE = 0.8;

const REMEDY = "Use a few areas, and select each user's entries with a grant's \"where\". See docs/guides/sharing.md.";

/** Limits the number of parts (one kind in one area) that a user receives, and warns before the limit is reached. */
export class PartLimit {
  readonly #warnings: DistinctWarnings;

  constructor(onWarning: (message: string) => void) {
    this.#warnings = new DistinctWarnings(onWarning);
  }

  /**
   * Chooses the parts to deliver. Beyond the limit, the parts that the client already has come first.
   *
   * @param held the client's tags, by `keyOfPart`.
   */
  choose(
    { parts, user }: UserRights,
    held: ReadonlyMap<string, string>,
  ): { readonly names: readonly PartName[]; readonly excess?: string } {
    const { partsMax } = PROTOCOL_LIMITS;
    if (parts.length < WARNING_SHARE * partsMax) return { names: parts };
    const isBeyond = parts.length > partsMax;
    const effect = isBeyond ? `but receives only ${partsMax} of them` : `and the limit is ${partsMax}`;
    const message = `The user ${JSON.stringify(user)} may read ${parts.length} combinations of area and kind, ${effect}. ${REMEDY}`;
    this.#warnings.warn(`${isBeyond} ${user}`, message);
    if (!isBeyond) return { names: parts };
    const isHeld = (name: PartName): boolean => held.has(keyOfPart(name));
    const names = [...parts.filter(isHeld), ...parts.filter((name) => !isHeld(name))];
    return { names: names.slice(0, partsMax), excess: message };
  }

  /** Returns the message for a user whose subscribed entries take the number of parts beyond the limit. */
  checkSubscribed(user: string, partCount: number): string | undefined {
    const { partsMax } = PROTOCOL_LIMITS;
    if (partCount <= partsMax) return undefined;
    const message = `The areas and subscriptions of the user ${JSON.stringify(user)} span ${partCount} combinations of area and kind, but the user receives only ${partsMax} of them. Subscribe to entries in fewer areas.`;
    this.#warnings.warn(`subscribed ${user}`, message);
    return message;
  }
}
