import { keyOfPart, type PartName, PROTOCOL_LIMITS } from "@concordat/client/protocol";
import type { UserRights } from "../request/user-rights.js";

const WARNING_SHARE = 0.8;

/** Bounds the memory for remembering who has been reported. Beyond this number, warnings are repeated. */
const WARNINGS_MAX = 10_000;

const REMEDY = "Use one area for each audience instead of one for each shared entry. See docs/guides/sharing.md.";

/** Limits the number of parts (one kind in one area) that a user receives, and warns before the limit is reached. */
export class PartLimit {
  readonly #warned = new Set<string>();

  constructor(private readonly onWarning: (message: string) => void) {}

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
    const warning = `${isBeyond} ${user}`;
    if (!this.#warned.has(warning)) this.onWarning(`createSync: ${message}`);
    if (this.#warned.add(warning).size > WARNINGS_MAX) this.#warned.clear();
    if (!isBeyond) return { names: parts };
    const isHeld = (name: PartName): boolean => held.has(keyOfPart(name));
    const names = [...parts.filter(isHeld), ...parts.filter((name) => !isHeld(name))];
    return { names: names.slice(0, partsMax), excess: message };
  }
}
