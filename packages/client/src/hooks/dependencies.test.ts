import { expect, test } from "vitest";
import { nextDependencies, RestartLoop } from "./dependencies.js";

const isUnchanged = (one: unknown, other: unknown): boolean => {
  const former = nextDependencies(undefined, [one]);
  return nextDependencies(former, [other]) === former;
};

class Filter {
  readonly status = "open";
}

test("dates, bytes, arrays and plain objects are compared by content, and other objects by identity", () => {
  const distinct = (): unknown[] => [
    ...[0, "0", undefined, null, Number.NaN, new Date(0), new Date(1), new Date(Number.NaN), new Uint8Array([0])],
    ...[[], [0], [[0]], [[], 0], [["a", 0]], {}, { a: 0 }, { b: 0 }, { a: undefined }, { a: { in: [new Date(0)] } }],
  ];
  for (const [at, one] of distinct().entries())
    expect(distinct().map((other) => isUnchanged(one, other))).toEqual(distinct().map((_, other) => other === at));
  expect([isUnchanged({ a: 1, b: 2 }, { b: 2, a: 1 }), isUnchanged(new Filter(), new Filter())]).toEqual([true, false]);
});

test("a copy of a value that was modified in place is a change", () => {
  const [day, ids] = [new Date(0), ["a"]];
  const former = nextDependencies(undefined, [day, ids]);
  day.setUTCDate(2);
  ids.push("b");
  expect(nextDependencies(former, [new Date(day), ids])).not.toBe(former);
  expect(nextDependencies(former, [day, [...ids]])).not.toBe(former);
});

test("a circular object and a longer list are handled", () => {
  const circular: Record<string, unknown> = {};
  circular.self = circular;
  expect([isUnchanged(circular, circular), isUnchanged(circular, {})]).toEqual([true, false]);
  expect(nextDependencies(nextDependencies(undefined, [1]), [1, 2])).toHaveLength(2);
});

/** Returns the causes that are reported for renders, which are given as their value, their result and their time. */
const causesIn = (renders: readonly (readonly [number, number, number])[]): number[] => {
  const loop = new RestartLoop();
  return renders.flatMap(
    ([value, result, nowMs]) =>
      loop.observeRender(nextDependencies(loop.dependencies, ["db", value]), result, nowMs) ?? [],
  );
};

const TIMES = Array.from({ length: 40 }, (_, at) => at);

test("the current time is reported once, even if two renders fall into each millisecond", () => {
  expect(causesIn(TIMES.map((at) => [at >> 1, at, at >> 1]))).toEqual([1]);
});

test("a user's changes are not reported, even if they outrun the results or coincide with some", () => {
  expect(causesIn(TIMES.map((at) => [at, 0, at]))).toEqual([]);
  expect(causesIn(TIMES.map((at) => [at >> 1, at, at]))).toEqual([]);
});

test.for<[string, () => object, (value: never) => unknown]>([
  ["a Set", () => new Set(["a"]), (set: Set<string>) => set.add("b")],
  ["a Map", () => new Map([["a", [1]]]), (map: Map<string, number[]>) => map.get("a")?.push(2)],
  ["search parameters", () => new URLSearchParams(), (parameters: URLSearchParams) => parameters.set("a", "b")],
  ["a typed array", () => new Float64Array(1), (numbers: Float64Array) => numbers.fill(1)],
  ["an instance", () => new Filter(), (filter: Filter) => Object.assign(filter, { status: "done" })],
])("editing %s inside a dependency is a change", ([, create, edit]) => {
  const filter = { part: create() };
  const former = nextDependencies(undefined, [filter]);
  expect(nextDependencies(former, [{ ...filter }])).toBe(former);
  edit(filter.part as never);
  expect(nextDependencies(former, [{ ...filter }])).not.toBe(former);
  expect(nextDependencies(former, [filter])).not.toBe(former);
});

test("objects that all refer to each other are visited once", () => {
  const people = Array.from({ length: 7 }, () => ({ friends: [] as object[] }));
  for (const { friends } of people) friends.push(...people);
  expect(nextDependencies(undefined, [people])[0]?.content.length).toBeLessThan(300);
});

/** Returns an object that counts how often it is read. */
const createProbe = () => {
  const counter = { reads: 0 };
  const probe = {
    get title() {
      counter.reads += 1;
      return "Tea";
    },
  };
  return { counter, probe };
};

test.for<[string, (probe: object) => object]>([
  ["a long list", (probe) => Array.from({ length: 2_000 }, () => probe)],
  ["a large file", (probe) => ({ probe, bytes: new Uint8Array(100_000) })],
  ["a form with methods", (probe) => ({ values: probe, control: { register: createProbe } })],
  ["a context with a service", (probe) => ({ cache: { a: probe }, signal: SIGNAL })],
  ["a ref", (probe) => ({ current: probe })],
])("%s is read only once while it stays the same object", ([, create]) => {
  const { counter, probe } = createProbe();
  const [first, copy] = [create(probe), create(probe)];
  const former = nextDependencies(undefined, [first]);
  for (const value of [first, copy]) {
    expect(nextDependencies(former, [value])).toBe(former);
    counter.reads = 0;
    expect(nextDependencies(former, [value])).toBe(former);
    expect(counter.reads).toBe(0);
  }
});

const SIGNAL = new AbortController().signal;

test("an edit of a long list is a change once the list is copied", () => {
  const ids = Array.from({ length: 2_000 }, (_, at) => at);
  const former = nextDependencies(undefined, [ids]);
  ids.pop();
  expect(nextDependencies(former, [[...ids]])).not.toBe(former);
});
