import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  counterValue,
  type ElementKey,
  elementBytes,
  registerOf,
  type ShownNamed,
  shownNamed,
  type Value,
  type ValueBytes,
  type Version,
  versionsOf,
  visibleKind,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import type { UnreadAttribute } from "../api/entry.js";
import { type EntryKind, fitsType, KIND, kindNamed } from "../api/entry-kinds.js";
import { type DefinedKind, isDefinedKind } from "../api/merge-kind.js";
import { messageOf } from "../api/replica-error.js";
import type { AttributeSchema } from "../api/schema.js";
import type { Constraints, DeclaredMerge, DeclaredMerges } from "../database/constraint-index.js";
import { countedIn } from "./client-counts.js";
import { largePartsFit } from "./large-parts.js";
import { soleTypeOf } from "./sole-type.js";
import { isAlone, isLeft, PARTED_TYPES, statesOf, takesValue, visibleState, visibleType } from "./visible-state.js";

/** Returns the value of an attribute as readers see it, or `undefined` if it is removed, empty or unreadable. */
export const visibleValue = (attribute: AttributeState, kind: DeclaredMerge): Value | undefined => {
  const { register, set, map, counter, named } = attribute;
  if (!(kind || set || map || counter || named)) return register?.value && readValue(register.value);
  if (counter && (kind ?? "counter") === "counter" && soleTypeOf(attribute)) return countedIn(attribute);
  return valueOfOneType(visibleState(attribute, kind), kind);
};

/** Returns the value of a result of `visibleState`. */
const valueOfOneType = (state: AttributeState, kind: DeclaredMerge): Value | undefined => {
  switch (visibleKind(state)) {
    case "register":
      return state.register?.value && readValue(state.register.value);
    case "set":
      return elementsView(state);
    case "map":
      return keysView(state);
    case "counter":
      return state.counter && counterValue(state.counter);
    case undefined:
      return undefined;
    default: {
      const reading = readingOf(shownNamed(state), kind);
      return reading && "value" in reading ? reading.value : undefined;
    }
  }
};

/**
 * Splits an attribute into the part that this version of the application can read, and the part that does not match the
 * application's schema. A write preserves the second part, as if another node had written it concurrently. Returns
 * `undefined` if everything is readable.
 *
 * @param own the change that is being written. It can replace its own register value, even one of the wrong type.
 */
export const partedFor = (
  state: AttributeState,
  rules: AttributeSchema,
  own?: ChangeId,
): { readonly seen: AttributeState; readonly left: AttributeState } | undefined => {
  if (isDefinedKind(rules.merge) || (!state.register && largePartsFit(state, rules))) return undefined;
  const fits = (value: Value | undefined): boolean => value === undefined || fitsType(value, rules);
  const isSeen = ({ changeId, value }: Version): boolean =>
    fits(value && readValue(value)) || (own !== undefined && compareChangeIds(changeId, own) === 0);
  const versions = state.register ? versionsOf(state.register) : [];
  const unfit = PARTED_TYPES.filter((kind) => state[kind] && !fits(visibleValue({ [kind]: state[kind] }, undefined)));
  if (unfit.length === 0 && versions.every(isSeen)) return undefined;
  const part = (isVisible: boolean): AttributeState => {
    const [newest, ...others] = versions.filter((version) => isSeen(version) === isVisible);
    const kinds = PARTED_TYPES.filter((kind) => state[kind] && unfit.includes(kind) !== isVisible);
    return {
      ...Object.fromEntries(kinds.map((kind) => [kind, state[kind]])),
      ...(newest && { register: registerOf([newest, ...others]) }),
      ...(state.named && { named: state.named }),
    };
  };
  return { seen: part(true), left: part(false) };
};

/**
 * Returns an attribute as it is read through a kind with these rules. The result contains all values that the declared
 * merge type can represent, or else the newest value that has the declared type. Returns `undefined` if nothing
 * matches.
 */
export const stateFor = (state: AttributeState, rules: AttributeSchema): AttributeState | undefined => {
  const merge = isDefinedKind(rules.merge) ? undefined : rules.merge;
  const fitting = (one: AttributeState | undefined): AttributeState | undefined => {
    const visible = one && visibleState(one, merge);
    const value = visible && valueOfOneType(visible, merge);
    return value !== undefined && fitsType(value, rules) ? visible : undefined;
  };
  return fitting(state) ?? fitting(partedFor(state, rules)?.seen);
};

/** Returns the kind of an entry with these attributes, or `undefined` if that kind is not declared. */
export const kindOfEntry = (
  attributes: ReadonlyMap<string, AttributeState>,
  { entryKinds, merges }: Pick<Constraints, "entryKinds" | "merges">,
): EntryKind | undefined => {
  return entryKinds && kindNamed(entryKinds, kindValueOf(attributes.get(KIND), merges.get(KIND)));
};

/** The steps of a write ask for the kind of one entry many times in a row. */
let lastKind: { readonly bytes: Uint8Array; readonly value: Value } | undefined;

/** Returns the value of the attribute `kind`. The caller must not change that value. */
export const kindValueOf = (state: AttributeState | undefined, merge: DeclaredMerge): Value | undefined => {
  if (state === undefined) return undefined;
  const { register, set, map, counter, named } = state;
  const bytes = merge || set || map || counter || named ? undefined : register?.value;
  if (bytes === undefined) return visibleValue(state, merge);
  if (lastKind?.bytes !== bytes) lastKind = { bytes, value: readValue(bytes) };
  return lastKind.value;
};

/**
 * Returns the merge type with which untyped readers see the attribute `name` of an entry.
 *
 * An attribute that the entry's kind declares as a set or a map is read as one, so that typed and untyped reads agree.
 * An assignment to a counter may be stored as a plain number, which would hide concurrent increments with older
 * timestamps. Such an attribute is therefore read as a counter. In all other cases the newest change determines the
 * type, so a value stays visible even if the kind cannot read it.
 */
export const mergeInEntry = (
  attributes: ReadonlyMap<string, AttributeState>,
  name: string,
  merges: DeclaredMerges,
): DeclaredMerge => {
  if (!merges.ofKinds?.names.has(name)) return merges.get(name);
  const named = attributes.get(KIND);
  return mergeInKind(attributes.get(name), name, merges, named && visibleValue(named, merges.get(KIND)));
};

/** Like `mergeInEntry`, for one attribute of an entry whose `kind` attribute has the value `named`. */
export const mergeInKind = (
  state: AttributeState | undefined,
  name: string,
  merges: DeclaredMerges,
  named: Value | undefined,
): DeclaredMerge => {
  const { ofKinds } = merges;
  const declared = merges.get(name);
  if (declared !== undefined || !ofKinds?.names.has(name)) return declared;
  if (state === undefined || (state.register === undefined && isAlone(state, undefined))) return undefined;
  const rules = kindNamed(ofKinds.entryKinds, named)?.byStored.get(name)?.rules;
  if (rules?.merge === "counter" && !(state.counter && state.register)) return undefined;
  if (state.named && shownNamed(visibleState(state, undefined))) return undefined;
  if (rules?.merge === "set" || rules?.merge === "map") {
    const value = visibleValue(state, rules.merge);
    return value !== undefined && fitsType(value, rules) ? rules.merge : undefined;
  }
  if (rules?.merge !== "counter") return undefined;
  const parts = statesOf(state);
  const hidesIncrements = isLeft(parts, "counter") && visibleType(parts, undefined) === "register";
  const plain = parts.plain[0]?.value;
  return hidesIncrements && (!plain || takesValue("counter", readValue(plain))) ? "counter" : undefined;
};

/** Returns the raw versions of an attribute whose merge type is unknown or fails to decode them. */
export const unreadView = (state: AttributeState, kind: DeclaredMerge): UnreadAttribute | undefined => {
  const visible = shownNamed(state);
  if (visible === undefined) return undefined;
  const reading = readingOf(visible, kind);
  if (reading && "value" in reading) return undefined;
  const versions = visible.values.map((bytes) => readValue(bytes));
  return { merge: visible.kind, versions, ...reading };
};

/**
 * Reads a value of a custom merge type, or returns `undefined` if the attribute has another type. Errors are returned
 * instead of thrown, so that the entry stays readable regardless of what a partner has sent.
 */
const readingOf = (
  visible: ShownNamed | undefined,
  kind: DeclaredMerge,
): { readonly value: Value } | { readonly problem: string } | undefined => {
  if (typeof kind !== "object" || visible?.kind !== kind.name) return undefined;
  try {
    return { value: kind.show(joinedValue(kind, visible.values)) };
  } catch (error) {
    return { problem: messageOf(error) };
  }
};

const elementsView = (state: AttributeState): Value[] | undefined => {
  const present: ElementKey[] = [];
  for (const [key, element] of state.set?.elements ?? []) if (element.present) present.push(key);
  return present.length === 0 ? undefined : present.sort().map((key) => readValue(elementBytes(key)));
};

const keysView = (state: AttributeState): Record<string, Value> | undefined => {
  const view: Record<string, Value> = {};
  for (const [key, { value }] of state.map?.keys ?? []) if (value) setOwn(view, key, readValue(value));
  return Object.keys(view).length === 0 ? undefined : view;
};

/** Decodes and joins all versions. Errors from the merge type's `decode` and `join` functions are propagated. */
export const joinedValue = <T>(kind: DefinedKind<T>, values: ShownNamed["values"]): T =>
  values.map((bytes) => kind.decode(readValue(bytes))).reduce((left, right) => kind.join(left, right));

export const encodedValue = <T>(kind: DefinedKind<T>, value: T): ValueBytes => encodeValue(kind.encode(value));

/** Sets an own property safely. A plain assignment to `__proto__` would change the object's prototype. */
export const setOwn = <T>(target: Record<string, T>, name: string, value: T): void => {
  if (name === "__proto__") {
    Object.defineProperty(target, name, { value, enumerable: true, writable: true, configurable: true });
  } else target[name] = value;
};
