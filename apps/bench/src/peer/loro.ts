import { LoroDoc, LoroMap, VersionVector } from "loro-crdt";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import type { AttributeChange } from "../subject/node-writes.js";
import type { Peer, PeerEntry } from "./peer.js";

/**
 * The Loro adapter: one in-memory document with a map of maps. The benchmark transfers snapshots and updates itself.
 */
export class LoroPeer implements Peer<Uint8Array, Uint8Array> {
  readonly #document = new LoroDoc();

  fill(count: number): void {
    const entries = this.#entries();
    for (let index = 0; index < count; index += 1) {
      const entry = entries.setContainer(sampleUuid(index), new LoroMap());
      for (const [name, value] of Object.entries(sampleAttributes(index))) entry.set(name, value);
    }
    this.#document.commit();
  }

  change({ from, count, attribute, value }: AttributeChange): void {
    const entries = this.#entries();
    for (let at = 0; at < count; at += 1) {
      entries.get(sampleUuid(from + at))?.set(attribute, `${value} ${at}`);
      this.#document.commit();
    }
  }

  seen(): Uint8Array {
    return this.#document.oplogVersion().encode();
  }

  offer(seen: Uint8Array | undefined): Uint8Array {
    if (seen === undefined) return this.#document.export({ mode: "snapshot" });
    return this.#document.export({ mode: "update", from: VersionVector.decode(seen) });
  }

  take(offer: Uint8Array, isAll: boolean): void {
    this.#document.import(offer);
    // Loro decodes a snapshot lazily, so read all of it.
    if (isAll) this.#document.toJSON();
  }

  entries(): Iterable<PeerEntry> {
    return Object.entries(this.#entries().toJSON() as Record<string, Record<string, unknown>>);
  }

  #entries(): LoroMap<Record<string, LoroMap>> {
    return this.#document.getMap("entries") as LoroMap<Record<string, LoroMap>>;
  }
}
