import { hash } from "node:crypto";
import type { FirstDefaults } from "@concordat/client/protocol";
import { type Json, valueToJson } from "@concordat/json/portable";
import type { EntryKind } from "@concordat/replica/portable";
import type { UserRights } from "./user-rights.js";

interface KindDefaults {
  readonly values: Readonly<Record<string, Json>>;
  readonly tag: string;
}

const BY_KIND = new WeakMap<EntryKind, KindDefaults | undefined>();

/**
 * Returns the defaults that this node returns for an entry without a value, unless the client has them already. A page
 * knows only the defaults in its own schema, which may have changed since they were first published.
 */
export const findNewDefaults = (rights: UserRights, knownTag: string): FirstDefaults | undefined => {
  const found: [kind: string, defaults: KindDefaults][] = [];
  for (const kind of rights.layout.kinds.byName.values()) {
    const defaults = BY_KIND.getOrInsertComputed(kind, collectDefaults);
    if (defaults && rights.kindNamed(kind.name)) found.push([kind.name, defaults]);
  }
  const tag = found.length === 0 ? "" : tagOf(found.map(([, one]) => one.tag).join());
  if (tag === knownTag) return undefined;
  return { tag, values: Object.fromEntries(found.map(([name, { values }]) => [name, values])) };
};

const collectDefaults = ({ attributes, name }: EntryKind): KindDefaults | undefined => {
  const members = [...attributes.values()].flatMap(({ default: value, rules, stored }) =>
    value === undefined || (rules.merge ?? "register") !== "register" ? [] : [[stored, valueToJson(value)] as const],
  );
  if (members.length === 0) return undefined;
  return { values: Object.fromEntries(members), tag: tagOf(JSON.stringify([name, members])) };
};

const tagOf = (text: string): string => hash("sha256", text, "base64url").slice(0, 12);
