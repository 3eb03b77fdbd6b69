import type { Entry, Uuid } from "@concordat/replica";
import { acceptedOf, type EntryKind } from "@concordat/replica/portable";
import { type Layout, partOf } from "../../request/user-rights.js";
import type { Item } from "../part.js";

/** Where an entry is. */
export interface Location {
  readonly area: string;
  readonly kind: EntryKind;
  readonly parent: { readonly uuid: Uuid; readonly kind: string | undefined } | undefined;
}

/** Returns `undefined` for an entry that no client can receive. */
export const locate = (entry: Entry, layout: Layout): Location | undefined => {
  const name = partOf(entry.attributes, layout);
  if (name === undefined) return undefined;
  const kind = layout.kinds.byName.get(name[1]) as EntryKind;
  const reference = [...kind.attributes.values()].find(({ rules }) => rules.belongs);
  const uuid = reference && (acceptedOf(entry, reference) as Uuid | undefined);
  return { area: name[0], kind, parent: reference && uuid && { uuid, kind: kind.targets.get(reference.name) } };
};

export const isSamePart = (one: Location | undefined, other: Location | undefined): boolean =>
  one?.area === other?.area && one?.kind === other?.kind;

export interface Member {
  readonly kind: EntryKind;
  /** The parent within the family, which the root lacks. */
  readonly parent: Uuid | undefined;
  item: Item;
  children?: Set<Uuid>;
}

/** An entry that has entered a family, changed in it, or left it. */
export interface MemberChange {
  readonly family: Family;
  readonly kind: EntryKind;
  readonly uuid: Uuid;
  readonly before: Item | undefined;
  readonly after: Item | undefined;
}

/**
 * A subscribed entry (the root) with the descendants that a user may read. A family stays within one area, and contains
 * nothing below an entry of an unreadable kind.
 */
export class Family {
  readonly #members = new Map<Uuid, Member>();
  #isClosed = false;

  constructor(
    readonly root: Uuid,
    readonly area: string,
    /** The kinds that the user may read in the area. */
    readonly kinds: ReadonlySet<string>,
    private readonly onChange: (change: MemberChange) => void,
  ) {}

  get members(): ReadonlyMap<Uuid, Readonly<Member>> {
    return this.#members;
  }

  /**
   * Adds, updates or removes an entry, according to its location. Returns whether the entry has entered the family. The
   * caller must then search for the entry's children.
   */
  place(uuid: Uuid, location: Location | undefined, itemOf: () => Item): boolean {
    const parent = uuid === this.root ? undefined : location?.parent?.uuid;
    const known = this.#members.get(uuid);
    if (known && known.parent === parent && known.kind === location?.kind && location.area === this.area) {
      const [before, after] = [known.item, itemOf()];
      if (before.version === after.version) return false;
      known.item = after;
      this.onChange({ family: this, kind: known.kind, uuid, before, after });
      return false;
    }
    // The descendants leave first, so that an entry cannot stay by becoming a child of its own descendant.
    this.#remove(uuid);
    if (location === undefined || !this.#admits(uuid, location)) return false;
    const member = { kind: location.kind, parent, item: itemOf() };
    this.#members.set(uuid, member);
    const above = parent && this.#members.get(parent);
    if (above) above.children = (above.children ?? new Set<Uuid>()).add(uuid);
    this.onChange({ family: this, kind: member.kind, uuid, before: undefined, after: member.item });
    return true;
  }

  /** Empties the family permanently. */
  close(): void {
    this.#isClosed = true;
    this.#remove(this.root);
  }

  #admits(uuid: Uuid, { area, kind, parent }: Location): boolean {
    if (this.#isClosed || area !== this.area || !this.kinds.has(kind.name)) return false;
    return (
      uuid === this.root || (parent?.kind !== undefined && this.#members.get(parent.uuid)?.kind.name === parent.kind)
    );
  }

  #remove(top: Uuid): void {
    const parent = this.#members.get(top)?.parent;
    if (parent) this.#members.get(parent)?.children?.delete(top);
    const leaving = [top];
    for (const uuid of leaving) {
      const member = this.#members.get(uuid);
      if (member === undefined) continue;
      this.#members.delete(uuid);
      for (const child of member.children ?? []) leaving.push(child);
      this.onChange({ family: this, kind: member.kind, uuid, before: member.item, after: undefined });
    }
  }
}
