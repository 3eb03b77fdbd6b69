import {
  type AttributeState,
  type ChangeId,
  causalChangesOfAttribute,
  compareChangeIds,
  elementKey,
  type LiveEntry,
  mergeAttributes,
  purgeEntry,
  type ServerUuid,
  type Uuid,
  unseenPart,
  type Value,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { changedAttribute, replacedAttribute } from "../batch/write-attribute.js";
import { constraintsOf } from "../constraint/constraints.js";
import { visibleValue } from "../merge-type/visible-value.js";
import { visibleConflicts } from "../view/visible-conflicts.js";

/**
 * Tests random operation sequences in which each node declares its own merge type for one attribute, and can change
 * that type at any time. Every written string and amount is unique, so that it can be traced.
 */
const KINDS = ["register", "set", "map", "counter"] as const;
type Kind = (typeof KINDS)[number];

interface Node {
  readonly server: ServerUuid;
  kind: Kind;
  state: AttributeState | undefined;
  readonly seen: Set<number>;
  readonly vector: Map<ServerUuid, number>;
  last: number;
}

interface Write {
  readonly id: number;
  readonly changeId: ChangeId;
  readonly change: Value | undefined;
  readonly isWhole: boolean;
  readonly seen: ReadonlySet<number>;
}

const serverAt = (at: number): ServerUuid => `${at + 1}`.repeat(8).concat("-0000-4000-8000-000000000000") as ServerUuid;
const entryOf = (state: AttributeState): LiveEntry => ({
  kind: "live",
  uuid: "99999999-9999-4999-8999-999999999999" as Uuid,
  createdAt: { server: serverAt(0), ts: 0 },
  conflictOf: undefined,
  attributes: new Map([["a", state]]),
});

const viewOf = (state: AttributeState | undefined, kind: Kind) => {
  if (state === undefined) return { value: undefined, conflicts: [] };
  const { merges } = constraintsOf({ a: { merge: kind } }, "earliest");
  const conflicts = visibleConflicts(entryOf(state), merges).flatMap((one) =>
    one.kind === "overwrite" ? one.losers.flatMap(({ value }) => (value ? [readValue(value)] : [])) : [],
  );
  // A removed counter reads as 0, whereas a counter that was never written has no value.
  return {
    value: visibleValue(state, kind) || undefined,
    conflicts: conflicts.map((one) => JSON.stringify(one)).sort(),
  };
};

const shownAs = (kind: Kind, written: Value | undefined): Value | undefined =>
  kind === "set" && Array.isArray(written)
    ? [...new Set(written)].sort((one, other) =>
        elementKey(encodeValue(one)) < elementKey(encodeValue(other)) ? -1 : 1,
      )
    : written;

/** Returns the strings in a value. */
const textsIn = (value: unknown): string[] => JSON.stringify(value ?? null).match(/w\d+/g) ?? [];

class History {
  readonly nodes: readonly Node[];
  readonly writes: Write[] = [];
  #time = 0;
  #words = 0;

  constructor(kinds: readonly Kind[]) {
    this.nodes = kinds.map((kind, at) => ({
      server: serverAt(at),
      kind,
      state: undefined,
      seen: new Set(),
      vector: new Map(),
      last: 0,
    }));
  }

  write(node: Node, given: { readonly isWhole: boolean; readonly shape: number }): void {
    const { shape } = given;
    const isWhole = given.isWhole || node.kind === "register";
    this.#time += 10;
    const change = this.#changeOf(node.kind, isWhole, shape);
    const changeId = { server: node.server, ts: Math.max(this.#time, node.last + 1) };
    const before = node.state;
    const after = (isWhole ? replacedAttribute : changedAttribute)(before, change, { changeId, merge: node.kind });
    const isWritten = [...causalChangesOfAttribute(after ?? {})].some(
      (one) => compareChangeIds(one.changeId, changeId) === 0,
    );
    if (isWhole) expect(viewOf(after, node.kind).value).toEqual(shownAs(node.kind, change));
    if (!isWritten) return;
    node.state = after;
    node.last = changeId.ts;
    node.vector.set(node.server, changeId.ts);
    const id = this.writes.push({ id: this.writes.length, changeId, change, isWhole, seen: new Set(node.seen) }) - 1;
    node.seen.add(id);
  }

  pull(to: Node, from: Node): void {
    const seen = (server: ServerUuid): number => to.vector.get(server) ?? 0;
    const part = from.state && unseenPart(entryOf(from.state), seen)?.attributes.get("a");
    if (part) to.state = to.state ? mergeAttributes(to.state, part) : part;
    for (const id of from.seen) to.seen.add(id);
    for (const [server, ts] of from.vector) to.vector.set(server, Math.max(ts, seen(server)));
    to.last = Math.max(to.last, from.last);
  }

  purge(node: Node): void {
    const isEverywhere = ({ server, ts }: ChangeId): boolean =>
      this.nodes.every(({ vector }) => (vector.get(server) ?? 0) >= ts);
    const purged = node.state && purgeEntry(entryOf(node.state), isEverywhere);
    if (purged) node.state = purged.entry?.attributes.get("a");
  }

  heal(): void {
    for (let round = 0; round < 2; round += 1)
      for (const to of this.nodes) for (const from of this.nodes) if (to !== from) this.pull(to, from);
  }

  #changeOf(kind: Kind, isWhole: boolean, shape: number): Value | undefined {
    const number = (): number => {
      this.#words += 1;
      return 1_000 * this.#words;
    };
    const word = (): string => `w${number() / 1_000}`;
    const known = (): string => (this.#words > 0 && shape % 3 === 0 ? `w${1 + (shape % this.#words)}` : word());
    if (isWhole && shape === 0) return undefined;
    if (kind === "counter") return isWhole ? number() : { increment: 1 + (shape % 3) };
    if (kind === "set") return isWhole ? [word(), known()] : { add: [word()], remove: [known()] };
    if (kind === "map") {
      const entries = { [shape % 2 ? "k" : "l"]: word() };
      return isWhole ? entries : shape % 5 === 0 ? { remove: ["k"] } : { set: entries };
    }
    return [word, () => [word(), word()], () => ({ k: word() }), number][shape % 4]?.();
  }
}

const at = fc.nat(2);
const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ do: fc.constant("write" as const), at, isWhole: fc.boolean(), shape: fc.nat(20) }),
  },
  { weight: 4, arbitrary: fc.record({ do: fc.constant("pull" as const), at, from: at }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("declare" as const), at, kind: fc.constantFrom(...KINDS) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("purge" as const), at }) },
);
const declared = fc.tuple(...[0, 1, 2].map(() => fc.constantFrom(...KINDS)));

const ROUNDS = 10 * Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

test("nodes with different merge types lose no writes, and nodes with the same merge type agree", async () => {
  await fc.assert(
    fc.property(declared, fc.array(step, { minLength: 2, maxLength: 16, size: "max" }), (kinds, steps) => {
      const history = new History(kinds as readonly Kind[]);
      for (const one of steps) {
        const node = history.nodes[one.at] as Node;
        if (one.do === "write") history.write(node, one);
        else if (one.do === "pull") history.pull(node, history.nodes[one.from] as Node);
        else if (one.do === "declare") node.kind = one.kind;
        else history.purge(node);
      }
      history.heal();
      const [first, ...others] = history.nodes as [Node, ...Node[]];
      for (const kind of KINDS) {
        const view = viewOf(first.state, kind);
        for (const other of others) expect(viewOf(other.state, kind)).toEqual(view);
        const purged = first.state && purgeEntry(entryOf(first.state), () => true);
        if (purged) expect(viewOf(purged.entry?.attributes.get("a"), kind)).toEqual(view);
        expectNothingLost(history, kind, view);
      }
    }),
    { numRuns: ROUNDS },
  );
});

/** Expects each written string to be visible or listed in a conflict, unless a later write replaced it. */
const expectNothingLost = ({ writes }: History, kind: Kind, view: unknown): void => {
  const left = textsIn(view);
  const known = new Set<string>();
  for (const write of writes) {
    for (const text of textsIn({ ...Object(write.change), remove: undefined }).filter((one) => !known.has(one))) {
      known.add(text);
      const isReplaced = writes.some((later) => {
        const hasSeen = (one: Write): boolean => later.seen.has(one.id);
        if (hasSeen(write) && (later.isWhole || mayReplace(later.change, text))) return true;
        // As in any set, the later of a concurrent addition and removal wins.
        const hadElement = writes.some((one) => hasSeen(one) && textsIn(one.change).includes(text));
        return hadElement && compareChangeIds(later.changeId, write.changeId) > 0;
      });
      if (!isReplaced) expect(left, `${text} as ${kind}`).toContain(text);
    }
  }
};

const mayReplace = (change: Value | undefined, text: string): boolean => {
  const { set, remove = [] } = Object(change) as { readonly set?: Value; readonly remove?: readonly string[] };
  return set !== undefined || remove.includes("k") || remove.includes(text);
};
