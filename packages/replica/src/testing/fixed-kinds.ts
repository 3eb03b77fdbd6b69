import type { Kinds } from "../index.js";

const kindsWith = (fixed: boolean): Kinds => ({
  order: { area: { type: "string", fixed }, text: { type: "string" } },
  line: { area: { type: "string" }, order: { reference: "order", belongs: "cascade" } },
  note: { area: { type: "string", fixed: false }, text: { type: "string" } },
  stamp: { area: { type: "string", fixed }, note: { reference: "note", belongs: true } },
});

/** An order has a fixed area, which its lines inherit. A note can move, although its stamps cannot. */
export const FIXED_KINDS = kindsWith(true);

/** The same kinds before they adopt the rule. */
export const MOVABLE_KINDS = kindsWith(false);
