import { Buffer } from "node:buffer";
import type { MemberKey } from "../member-key.js";

/**
 * How long a process ID is remembered. The period is longer than a restart takes, and longer than the interval between
 * two exchanges with the same node.
 */
const FORGOTTEN_MS = 60_000;

/**
 * Detects outbound-only nodes whose disk has been cloned to several machines. A clone can be distinguished from a
 * restart, because the old process ID never reappears after a restart, whereas the process IDs of two clones keep
 * alternating.
 */
export class CopiedDisks {
  /** When each process of an outbound-only node was last seen, with the most recent process last. */
  readonly #processes = new Map<MemberKey, Map<string, number>>();
  readonly #tookTurnsAtMs = new Map<MemberKey, number>();

  /**
   * Records the process ID that an outbound-only node reports. Returns whether another machine is using the same name.
   */
  note(key: MemberKey, process: Uint8Array, nowMs: number): boolean {
    const id = Buffer.from(process).toString("hex");
    const known = this.#processes.get(key) ?? new Map<string, number>();
    const [last] = [...known.keys()].slice(-1);
    if (known.has(id) && last !== id) this.#tookTurnsAtMs.set(key, nowMs);
    known.delete(id);
    known.set(id, nowMs);
    for (const [one, atMs] of known) if (nowMs - atMs > FORGOTTEN_MS) known.delete(one);
    this.#processes.set(key, known);
    return this.has(key, nowMs);
  }

  /** Returns the process ID that an outbound-only node reported most recently, in hexadecimal. */
  lastProcess(key: MemberKey): string | undefined {
    return [...(this.#processes.get(key)?.keys() ?? [])].at(-1);
  }

  /**
   * Clears a member's recorded process IDs. This is called after one of the clones that shared the member's name has
   * joined as a different member.
   */
  forget(key: MemberKey): void {
    this.#processes.delete(key);
    this.#tookTurnsAtMs.delete(key);
  }

  has(key: MemberKey, nowMs: number): boolean {
    return nowMs - (this.#tookTurnsAtMs.get(key) ?? Number.NEGATIVE_INFINITY) < FORGOTTEN_MS;
  }
}
