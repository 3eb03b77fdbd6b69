import { keyOfPart } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";
import { type Item, Part } from "../part.js";
import type { Family, MemberChange } from "./family.js";

interface Overlay {
  readonly part: Part;
  /** How many of the selected families contain each entry. Families overlap if one root descends from another. */
  readonly counts: Map<Uuid, number>;
}

/**
 * Sorts the members of one user's selected families into parts (one kind in one area). The parts outlast the requests,
 * so their logs tell what a client lacks after its list of subscriptions has changed.
 */
export class Overlays {
  readonly #overlays = new Map<string, Overlay>();
  #selected: ReadonlySet<Family> = new Set();
  /** The new parts of the selection in progress. Logging their first entries would be of no use. */
  #unfinished: Part[] | undefined;

  constructor(private readonly charge: (bytes: number) => void) {}

  /**
   * Returns the parts that contain exactly the members of these families, by `keyOfPart`. A user's devices can have
   * different lists, so the result is valid only until the next call.
   */
  select(families: ReadonlySet<Family>): ReadonlyMap<string, { readonly part: Part }> {
    const former = this.#selected;
    if (former === families) return this.#overlays;
    this.#selected = families;
    this.#unfinished = [];
    for (const family of families) if (!former.has(family)) this.#countAll(family, 1);
    for (const family of former) if (!families.has(family)) this.#countAll(family, -1);
    for (const part of this.#unfinished) part.complete();
    this.#unfinished = undefined;
    return this.#overlays;
  }

  observe({ after, before, family, kind, uuid }: MemberChange): void {
    if (this.#selected.has(family)) this.#count(family.area, kind, uuid, after, (after ? 1 : 0) - (before ? 1 : 0));
  }

  /** Drops the parts that have only a log. A client that needs such a log compares its copy instead. */
  dropEmpty(): void {
    for (const [key, { part }] of this.#overlays)
      if (part.items.size === 0 && this.#overlays.delete(key)) this.charge(-part.bytes);
  }

  #countAll({ area, members }: Family, change: 1 | -1): void {
    for (const [uuid, { item, kind }] of members) this.#count(area, kind, uuid, change > 0 ? item : undefined, change);
  }

  #count(area: string, kind: EntryKind, uuid: Uuid, item: Item | undefined, change: number): void {
    const { counts, part } = this.#overlayOf(area, kind);
    const [count, formerBytes] = [(counts.get(uuid) ?? 0) + change, part.bytes];
    if (count > 0) counts.set(uuid, count);
    else counts.delete(uuid);
    if (item || count === 0) part.put(uuid, item);
    this.charge(part.bytes - formerBytes);
  }

  #overlayOf(area: string, kind: EntryKind): Overlay {
    const key = keyOfPart([area, kind.name]);
    const known = this.#overlays.get(key);
    if (known) return known;
    const overlay = { part: new Part(area, kind, true), counts: new Map<Uuid, number>() };
    this.#overlays.set(key, overlay);
    this.charge(overlay.part.bytes);
    if (this.#unfinished) this.#unfinished.push(overlay.part);
    else overlay.part.complete();
    return overlay;
  }
}
