import type { EntryAttribute, EntryKind, EntryKinds } from "@concordat/replica/portable";

/** A kind whose entries are delivered together with their parents. */
export interface Follower {
  readonly kind: EntryKind;
  readonly parent: string;
  readonly reference: EntryAttribute;
}

/** Returns the kinds that belong to the kind `parent`. */
export const childKindsOf = (parent: string, { byName }: EntryKinds): Follower[] =>
  [...(byName.get(parent)?.referrers.values() ?? [])].flatMap((referrer) => {
    const kind = byName.get(referrer.kind) as EntryKind;
    const reference = kind.attributes.get(referrer.attribute);
    return reference?.rules.belongs ? { kind, parent, reference } : [];
  });
