import { elementKey, type Value } from "@concordat/crdt";
import type { Attributes } from "../../api/entry.js";
import { storedValue } from "../../api/given-value.js";
import { elementsOf, encodeIndexed } from "../../schema/constraint/indexed-values.js";
import { actualValue } from "../../schema/view/kind-view.js";
import { compareValues } from "./order-place.js";

export interface Total {
  /** Of entries. */
  count: number;
  /** Of numbers; NaN if there were other values. */
  sum: number;
  min?: Value;
  max?: Value;
}

/**
 * The totals of an attribute's values for each value of `by`; without `by`, all are under `undefined`. A set counts for
 * each of its elements.
 */
export class GroupTotals {
  readonly #groups = new Map<unknown, readonly [Value | undefined, Total]>();

  constructor(
    private readonly attribute: string | undefined,
    private readonly by: string | undefined,
  ) {}

  get size(): number {
    return this.#groups.size;
  }

  get groups(): ReadonlyMap<Value | undefined, Total> {
    return new Map(this.#groups.values());
  }

  add(attributes: Attributes): void {
    const groups = elementsIn(attributes, this.by);
    const values = elementsIn(attributes, this.attribute);
    for (const group of groups.length === 0 ? [undefined] : groups) {
      const name = group === undefined ? group : elementKey(encodeIndexed(storedValue(group)));
      const [, total] = this.#groups.get(name) ?? [group, { count: 0, sum: 0 }];
      if (total.count === 0) this.#groups.set(name, [group, total]);
      total.count += 1;
      for (const value of values) addTo(total, value);
    }
  }
}

const addTo = (total: Total, value: Value): void => {
  total.sum += typeof value === "number" || typeof value === "bigint" ? Number(value) : Number.NaN;
  if (total.min === undefined || isBefore(value, total.min)) total.min = value;
  if (total.max === undefined || isBefore(total.max, value)) total.max = value;
};

const elementsIn = (attributes: Attributes, name: string | undefined): readonly Value[] => {
  const shown = name === undefined ? undefined : actualValue(attributes, name);
  return shown === undefined ? [] : elementsOf(shown);
};

const isBefore = (one: Value, other: Value): boolean => compareValues(storedValue(one), storedValue(other)) < 0;
