// An edited object still has the converted parts of the value that the user saw. A server leaves those parts alone only
// while it stores them, because it accepts no basis from a client. A retry must therefore replace them.
import { type Json, mapMembers, valueToJson } from "@concordat/json/portable";
import { type EntryAttribute, exceptUnchanged, isRecord, type Value } from "@concordat/replica/portable";
import {
  alteredParts,
  idOf,
  type Path,
  type StandardSchema,
  type TracedPart,
  traceParts,
} from "@concordat/replica/portable/internal";
import { decodeValue } from "../api/decode-value.js";
import type { ValueChange } from "../api/messages.js";
import { isDigest } from "../api/value-digest.js";
import { memberOf, withSeen } from "../change/value-change.js";

/** A value that the user has written to a register or to the `key` of a map. */
interface Edit {
  readonly type: StandardSchema;
  readonly written: Value;
  readonly seen: Value;
  readonly key: string | undefined;
}

/**
 * Bases a change on the value `had`. An untouched part that the validator would alter takes its value from `had`.
 *
 * @param onLost is called if `had` lacks a part that would be converted twice.
 */
export const rebaseChange = (
  change: ValueChange,
  had: Value | undefined,
  attribute: EntryAttribute,
  onLost: () => void,
): ValueChange => {
  const rebased = mapEdits(
    change,
    attribute,
    (edit) => {
      const current = edit.key === undefined ? (had ?? attribute.default) : partOf(had, edit.key);
      const exposed = exposedParts(edit, current);
      if (exposed.length === 0) return new Map();
      const ids = new Set(alteredLeaves(edit.type, edit.seen).map(inputId));
      const pairs = counterparts([], edit.seen, current, ids);
      const replacements = new Map<string, unknown>();
      for (const part of exposed) {
        const [value, ...others] = new Set(pairs.filter(([id]) => id === inputId(part)).map(([, other]) => other));
        if (value !== undefined && others.length === 0) replacements.set(inputId(part), value);
        else if (isConvertedAgain(edit, part)) onLost();
      }
      return replacements;
    },
    had === undefined ? undefined : attribute.default,
  );
  return rebased === change ? change : withSeen(rebased, had);
};

/** Prepares a change to replace the `earlier` change that it was made on. Its untouched parts become input again. */
export const withEarlierInputs = (
  later: ValueChange,
  earlier: ValueChange,
  attribute: EntryAttribute | undefined,
): ValueChange =>
  mapEdits(later, attribute, ({ key, seen, type }) => {
    const json = earlier.merge === "map" ? memberOf(earlier.set, key ?? "") : "value" in earlier && earlier.value;
    const parts = json ? alteredParts(traceParts(type, decodeValue(json), seen)).filter(isLeaf) : [];
    return new Map(parts.map(({ input, output, path }) => [idOf(path, output), input]));
  });

/**
 * Replaces parts of each object or array that a change writes through a validator.
 *
 * @param unstored the value that the user saw if the register had none.
 */
const mapEdits = (
  change: ValueChange,
  attribute: EntryAttribute | undefined,
  replacementsFor: (edit: Edit) => ReadonlyMap<string, unknown>,
  unstored?: Value,
): ValueChange => {
  const { merge = "register", type } = attribute?.rules ?? {};
  if (type === undefined || typeof type === "string" || merge !== change.merge) return change;
  const convert = (json: Json, seenJson: Json | undefined, key?: string): Json => {
    if (typeof json !== "object" || isDigest(seenJson)) return json;
    const [written, seen] = [decodeValue(json), seenJson === undefined ? unstored : decodeValue(seenJson)];
    if (seen === undefined) return json;
    return valueToJson(replaced([], written, replacementsFor({ type, written, seen, key })) as Value);
  };
  if (change.merge === "map")
    return { ...change, set: mapMembers(change.set, (json, key) => convert(json, memberOf(change.seen, key), key)) };
  if (change.merge !== "register" || change.value === undefined || change.isDefault) return change;
  return { ...change, value: convert(change.value, change.seen) };
};

/** Returns the parts that the server would alter only because it no longer stores the value that the user saw. */
const exposedParts = ({ seen, type, written }: Edit, current: Value | undefined): TracedPart[] => {
  const inputs = new Set(alteredLeaves(type, written, seen).map(inputId));
  return alteredLeaves(type, written, current).filter((part) => !inputs.has(inputId(part)));
};

const isConvertedAgain = ({ type, written }: Edit, { output, path }: TracedPart): boolean =>
  alteredLeaves(type, storedOver(type, written)).some((part) => inputId(part) === idOf(path, output));

const storedOver = (type: StandardSchema, value: unknown, stored?: Value): unknown =>
  exceptUnchanged(() => stored, "register")(type, value);

const alteredLeaves = (type: StandardSchema, value: unknown, stored?: Value): TracedPart[] =>
  alteredParts(traceParts(type, value, storedOver(type, value, stored))).filter(isLeaf);

const isLeaf = ({ children, input }: TracedPart): boolean => children.length === 0 && input !== undefined;

const inputId = ({ input, path }: TracedPart): string => idOf(path, input);

/**
 * Pairs each of the parts `ids` in `seen` with the value that `current` has in its place. An element of an array is
 * recognized by all of its other parts, so that a line never gets the price of another line.
 */
const counterparts = (
  path: Path,
  seen: unknown,
  current: Value | undefined,
  ids: ReadonlySet<string>,
): [string, unknown][] => {
  if (ids.has(idOf(path, seen))) return [[idOf(path, seen), current]];
  if (isRecord(seen))
    return Object.entries(seen).flatMap(([name, one]) =>
      counterparts([...path, name], one, partOf(current, name), ids),
    );
  const inner = [...path, null];
  return (Array.isArray(seen) ? seen : []).flatMap((element) => {
    const alike = (Array.isArray(current) ? current : []).filter((other) => isAlike(inner, element, other, ids));
    return counterparts(inner, element, isRecord(element) && alike.length === 1 ? alike[0] : undefined, ids);
  });
};

const isAlike = (path: Path, one: unknown, other: Value | undefined, ignored: ReadonlySet<string>): boolean =>
  one === other ||
  ignored.has(idOf(path, one)) ||
  (isRecord(one)
    ? Object.entries(one).every(([name, member]) => isAlike([...path, name], member, partOf(other, name), ignored))
    : idOf(path, one) === idOf(path, other));

const replaced = (path: Path, value: unknown, replacements: ReadonlyMap<string, unknown>): unknown => {
  if (replacements.size === 0) return value;
  if (replacements.has(idOf(path, value))) return replacements.get(idOf(path, value));
  if (Array.isArray(value)) return value.map((element) => replaced([...path, null], element, replacements));
  return isRecord(value) ? mapMembers(value, (member, name) => replaced([...path, name], member, replacements)) : value;
};

const partOf = (value: Value | undefined, name: string): Value | undefined =>
  isRecord(value) ? (memberOf(value, name) as Value | undefined) : undefined;
