import type { Uuid } from "@concordat/crdt";
import { defineKinds } from "@concordat/replica";

export const MOVED_KINDS = defineKinds({
  stock: { area: { type: "string" }, quantity: { merge: "counter" } },
  order: { area: { type: "string", fixed: false }, status: { type: "string" } },
});

export const MOVED_UUIDS = {
  stock: "aa000000-0000-4000-8000-000000000001" as Uuid,
  order: "aa000000-0000-4000-8000-000000000002" as Uuid,
};

/** The contents of `moved.json`. */
export interface StoredMove {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
}

/** Returns the running total of a till that has sold `count` items. */
export const soldBy = (till: string, count: number) => ({ quantity: { by: till, step: count, total: -count } });
