import * as Y from "yjs";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import type { AttributeChange } from "../subject/node-writes.js";
import type { Peer, PeerEntry } from "./peer.js";

/** The Yjs adapter: one in-memory document with a map of maps. The benchmark transfers updates itself. */
export class YjsPeer implements Peer<Uint8Array, Uint8Array> {
  readonly #document = new Y.Doc();

  fill(count: number): void {
    const entries = this.#entries();
    this.#document.transact(() => {
      for (let index = 0; index < count; index += 1)
        entries.set(sampleUuid(index), new Y.Map(Object.entries(sampleAttributes(index))));
    });
  }

  change({ from, count, attribute, value }: AttributeChange): void {
    const entries = this.#entries();
    for (let at = 0; at < count; at += 1) entries.get(sampleUuid(from + at))?.set(attribute, `${value} ${at}`);
  }

  seen(): Uint8Array {
    return Y.encodeStateVector(this.#document);
  }

  offer(seen: Uint8Array | undefined): Uint8Array {
    return Y.encodeStateAsUpdate(this.#document, seen);
  }

  take(offer: Uint8Array): void {
    Y.applyUpdate(this.#document, offer);
  }

  *entries(): Iterable<PeerEntry> {
    for (const [id, entry] of this.#entries()) yield [id, entry.toJSON()];
  }

  #entries(): Y.Map<Y.Map<unknown>> {
    return this.#document.getMap("entries");
  }
}
