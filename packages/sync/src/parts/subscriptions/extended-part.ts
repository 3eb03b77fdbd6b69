import type { Uuid } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";
import { type Buckets, divideIntoBuckets, type Item, type Part, type PartContent } from "../part.js";

/** During a download, two tags of twice this length and a UUID must fit into a client's tag of 100 characters. */
const HALF_LENGTH = 15;

/**
 * A part that all its readers share, together with one user's subscribed entries of the same kind and area. The tag
 * joins the beginnings of both parts' tags, so it too depends only on content, and is the same on every node.
 */
export class ExtendedPart implements PartContent {
  readonly area: string;
  readonly kind: EntryKind;
  readonly key: string;
  readonly tag: string;
  readonly length: number;
  readonly isEmpty: boolean;

  constructor(
    private readonly shared: Part,
    private readonly overlay: Part,
  ) {
    this.area = shared.area;
    this.kind = shared.kind;
    this.key = shared.key;
    this.tag = overlay.isEmpty ? shared.tag : shared.tag.slice(0, HALF_LENGTH) + overlay.tag.slice(0, HALF_LENGTH);
    this.length = shared.length + overlay.length;
    this.isEmpty = shared.isEmpty && overlay.isEmpty;
  }

  itemOf(uuid: Uuid): Item | undefined {
    return this.shared.itemOf(uuid) ?? this.overlay.itemOf(uuid);
  }

  changedSince(known: string | undefined): Uuid[] | undefined {
    const { overlay, shared } = this;
    const [changed, subscribed] =
      known?.length === 2 * HALF_LENGTH
        ? [
            shared.changedSince(known.slice(0, HALF_LENGTH), HALF_LENGTH),
            overlay.changedSince(known.slice(HALF_LENGTH), HALF_LENGTH),
          ]
        : [shared.changedSince(known), this.#extraAfter("")];
    return changed && subscribed && [...new Set([...changed, ...subscribed])].sort();
  }

  uuidsAfter(cursor: string): readonly Uuid[] {
    // Sorting two sorted runs takes linear time.
    return this.shared.uuidsAfter(cursor).concat(this.#extraAfter(cursor)).sort();
  }

  bucketsAfter(cursor: string, count: number): Buckets {
    if (this.#extraAfter(cursor).length === 0) return this.shared.bucketsAfter(cursor, count);
    const uuids = this.uuidsAfter(cursor);
    const items = uuids.map((uuid) => this.itemOf(uuid) as Item);
    return divideIntoBuckets(uuids, items, count);
  }

  #extraAfter(cursor: string): Uuid[] {
    return this.overlay.uuidsAfter(cursor).filter((uuid) => !this.shared.items.has(uuid));
  }
}
