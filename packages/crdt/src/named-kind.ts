import { mergedMap } from "./keyed-state.js";
import { mergeRegisters, type RegisterState } from "./register-state.js";

/** The name of a custom merge type, such as `example.com/max`. The names of built-in types contain no slash. */
export type NamedKind = `${string}.${string}/${string}`;

/** The maximum length of a custom merge type's name. It is limited because every state of that type stores the name. */
export const KIND_NAME_BYTES_MAX = 100;

/**
 * Matches a domain with at least two labels, followed by a slash and a name. Only lower-case ASCII is allowed, to
 * prevent look-alike names.
 */
const FORM = /^[a-z0-9-]+(?:\.[a-z0-9-]+)+\/[a-z0-9._-]+$/;

/**
 * Returns whether `text` is a valid name for a custom merge type.
 *
 * @internal
 */
export const isNamedKind = (text: string): text is NamedKind => text.length <= KIND_NAME_BYTES_MAX && FORM.test(text);

/**
 * The states of custom merge types. Each is merged like a register, so all concurrent versions are kept. The values are
 * combined only by an application that implements the type. See ./README.md.
 */
export type NamedStates = ReadonlyMap<NamedKind, RegisterState>;

/**
 * Merges the states of custom merge types as registers. Throws `DuplicateChangeError` if one change ID has two values.
 */
export const mergeNamed = (local: NamedStates, incoming: NamedStates): NamedStates =>
  mergedMap(local, incoming, mergeRegisters);
