import * as A from "@automerge/automerge";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import type { AttributeChange } from "../subject/node-writes.js";
import type { Peer, PeerEntry } from "./peer.js";

type Attribute = A.ImmutableString | number;

interface Content {
  readonly entries: Record<string, Record<string, Attribute>>;
}

/**
 * The number of updates per Automerge change. Updates are batched, because a separate change for each update would take
 * 13 ms at 10,000 entries.
 */
const CHANGE_ENTRIES = 100;

/**
 * The Automerge adapter: one in-memory document with a map of objects. The benchmark transfers documents and changes
 * itself.
 */
export class AutomergePeer implements Peer<A.Heads, Uint8Array> {
  #document: A.Doc<Content> = A.from<Content & Record<string, unknown>>({ entries: {} });

  fill(count: number): void {
    this.#document = A.change(this.#document, ({ entries }) => {
      for (let index = 0; index < count; index += 1) {
        const attributes = Object.entries(sampleAttributes(index));
        entries[sampleUuid(index)] = Object.fromEntries(attributes.map(([name, value]) => [name, attributeOf(value)]));
      }
    });
  }

  change({ from, count, attribute, value }: AttributeChange): void {
    for (let start = 0; start < count; start += CHANGE_ENTRIES) {
      this.#document = A.change(this.#document, ({ entries }) => {
        for (let at = start; at < Math.min(start + CHANGE_ENTRIES, count); at += 1) {
          const entry = entries[sampleUuid(from + at)];
          if (entry) entry[attribute] = attributeOf(`${value} ${at}`);
        }
      });
    }
  }

  seen(): A.Heads {
    return A.getHeads(this.#document);
  }

  offer(seen: A.Heads | undefined): Uint8Array {
    return seen === undefined ? A.save(this.#document) : A.saveSince(this.#document, seen);
  }

  take(offer: Uint8Array, isAll: boolean): void {
    this.#document = isAll ? A.load<Content>(offer) : A.loadIncremental(this.#document, offer);
  }

  *entries(): Iterable<PeerEntry> {
    for (const [id, attributes] of Object.entries(this.#document.entries)) yield [id, plain(attributes)];
  }
}

/**
 * Wraps strings so that each string merges as a single value, as in Concordat. A plain string would merge character by
 * character.
 */
const attributeOf = (value: unknown): Attribute =>
  typeof value === "number" ? value : new A.ImmutableString(String(value));

const plain = (attributes: Readonly<Record<string, Attribute>>): PeerEntry[1] =>
  Object.fromEntries(
    Object.entries(attributes).map(([name, value]) => [name, typeof value === "number" ? value : value.toString()]),
  );
