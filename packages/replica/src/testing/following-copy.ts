import type { Uuid } from "@concordat/crdt";
import { expect } from "vitest";
import type { Entry } from "../index.js";
import type { TestNode } from "./test-topology.js";

/** An application's copy of all entries, which it maintains by following one node's change feed in several sessions. */
export class FollowingCopy {
  readonly #entries = new Map<Uuid, Entry>();
  #position: string | undefined;
  /** How many times the feed has forced the copy to start over. */
  resets = 0;

  /**
   * Follows the feed until the copy is up to date, or until it has handled `changesMax` changes. The next call resumes
   * after the last handled change.
   *
   * @returns whether the copy is up to date.
   */
  async follow({ replica }: TestNode, changesMax = Number.POSITIVE_INFINITY): Promise<boolean> {
    const last = await replica.create({ title: "the last" });
    const feed = replica.changes(this.#position === undefined ? {} : { after: this.#position });
    if (this.#position === undefined) {
      this.#position = feed.position;
      await this.#readAll(replica);
      return true;
    }
    let handled = 0;
    for await (const change of feed) {
      if (handled === changesMax) return false;
      handled += 1;
      if (change.kind === "reset") {
        this.resets += 1;
        await this.#readAll(replica);
      } else if (change.kind === "put") this.#entries.set(change.uuid, change.entry);
      else this.#entries.delete(change.uuid);
      this.#position = change.position;
      if (change.uuid === last || change.kind === "reset") return true;
    }
    throw new Error("The change feed ended unexpectedly.");
  }

  /** Expects the copy to match the entries that readers see. */
  async expectWhole({ replica }: TestNode): Promise<void> {
    const entries: Entry[] = [];
    for await (const entry of replica.entries()) entries.push(entry);
    expect([...this.#entries.values()].sort((left, right) => (left.uuid < right.uuid ? -1 : 1))).toEqual(entries);
  }

  async #readAll(replica: TestNode["replica"]): Promise<void> {
    this.#entries.clear();
    for await (const entry of replica.entries()) this.#entries.set(entry.uuid, entry);
  }
}
