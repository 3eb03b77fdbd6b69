import type { Uuid } from "@concordat/replica/portable";
import type { ClientPorts } from "../api/client.js";
import { rankIn, saltedUuid } from "../api/entry-uuid.js";
import type { Operation } from "../api/messages.js";

/**
 * Draws the salts of one tab's new entries. Their ranks ascend, so that the entries of a transaction sort in the order
 * of their creation, as on a node.
 */
export class Salts {
  /** The salts of the UUIDs that `reserve` has returned, and that no stored transaction has used yet. */
  readonly reserved = new Map<Uuid, string>();
  #rank: number;

  constructor(
    private readonly user: string,
    private readonly randomId: () => string,
    random: ClientPorts["random"],
  ) {
    // A random start keeps the first digits of different devices' UUIDs apart. The upper half is left for counting.
    this.#rank = random.bytes(4).reduce((high, byte) => high * 256 + byte, 0) >>> 1;
  }

  draw(): string {
    this.#rank += 1;
    return `${this.#rank.toString(16).padStart(8, "0")}:${this.randomId()}`;
  }

  /** Implements `Client.newUuid`. */
  reserve(): Uuid {
    const salt = this.draw();
    const uuid = saltedUuid(this.user, salt);
    this.reserved.set(uuid, salt);
    return uuid;
  }

  /** Lets the next entries follow those that some operations create, which another tab may have made. */
  continueAfter(operations: readonly Operation[]): void {
    for (const { salt = "" } of operations) this.#rank = Math.max(this.#rank, Number.parseInt(rankIn(salt) ?? "0", 16));
  }
}
