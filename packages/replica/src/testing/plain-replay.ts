import type { Uuid } from "@concordat/crdt";

/** The effect of one transaction on one entry. */
export interface Effect {
  readonly uuid: Uuid;
  /** Whether the entry exists afterwards, if the transaction created, deleted or restored it. */
  readonly exists?: boolean;
  readonly registers?: Readonly<Record<string, unknown>>;
  /** Values that a conflict resolution has kept. The resolution rewrites them only if there was a competing value. */
  readonly confirmed?: Readonly<Record<string, unknown>>;
  readonly added?: readonly string[];
  readonly removed?: readonly string[];
  readonly increment?: number;
  readonly assigned?: number;
}

/** An entry after a replay. A register has several acceptable values if a resolution may have rewritten it. */
export interface Replayed {
  readonly registers: ReadonlyMap<string, readonly unknown[]>;
  readonly tags: readonly string[];
  readonly stock: number;
}

/** Applies the effects on one entry in order, without any merging. Returns `undefined` if the entry does not exist. */
export const replay = (uuid: Uuid, effects: readonly Effect[]): Replayed | undefined => {
  const registers = new Map<string, unknown[]>();
  const tags = new Set<string>();
  let [exists, stock] = [false, 0];
  for (const effect of effects.filter((one) => one.uuid === uuid)) {
    exists = effect.exists ?? exists;
    for (const [name, value] of Object.entries(effect.registers ?? {})) registers.set(name, [value]);
    for (const [name, value] of Object.entries(effect.confirmed ?? {}))
      registers.set(name, [...(registers.get(name) ?? [undefined]), value]);
    for (const tag of effect.added ?? []) tags.add(tag);
    for (const tag of effect.removed ?? []) tags.delete(tag);
    stock = (effect.assigned ?? stock) + (effect.increment ?? 0);
  }
  return exists ? { registers, tags: [...tags].sort(), stock } : undefined;
};

/**
 * Returns the attributes in which an entry differs from its replay. An empty name means that the entry exists on only
 * one side.
 */
export const differences = (
  actual: Readonly<Record<string, unknown>> | undefined,
  wanted: Replayed | undefined,
  registerNames: readonly string[],
): string[] => {
  if (actual === undefined || wanted === undefined) return actual === wanted ? [] : [""];
  const tags = [...((actual.tags ?? []) as readonly string[])].sort();
  return [
    ...registerNames.filter((name) => !(wanted.registers.get(name) ?? [undefined]).includes(actual[name])),
    ...(String(tags) === String(wanted.tags) ? [] : ["tags"]),
    ...((actual.stock ?? 0) === wanted.stock ? [] : ["stock"]),
  ];
};
