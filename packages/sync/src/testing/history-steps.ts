import * as fc from "fast-check";

export const TEAMS = ["north", "south"] as const;
export const BOOKS = ["debit", "credit"] as const;
const EDITS = ["none", "create", "rename", "code", "note", "tag", "comment", "move", "delete"] as const;

const [device, tab, node] = [fc.nat(2), fc.nat(1), fc.nat(1)];
const edit = fc.record({ edit: fc.constantFrom(...EDITS), pick: fc.nat(20), team: fc.constantFrom(...TEAMS) });
const faults = fc.array(fc.constantFrom(undefined, "lose-request", "lose-response", "delay"), { maxLength: 3 });
const step = <const T extends string, R extends object>(
  weight: number,
  type: T,
  fields: { [K in keyof R]: fc.Arbitrary<R[K]> },
) => ({
  weight,
  arbitrary: fc.record<R>(fields).map((values) => ({ type, ...values })),
});

/** Two nodes, with lost messages, restarts, changes of schema and rights, and restored devices. */
export const shortFaults = fc.array(
  fc.oneof(
    step(12, "write", { device, tab, edit }),
    step(12, "sync", { device, tabs: fc.constantFrom([0], [1], [0, 1]), node, faults }),
    step(3, "server write", { node, edit }),
    step(2, "undo", { node }),
    step(3, "pull", { node, messages: fc.constantFrom(4, 6, 20, 1_000, 1_000) }),
    step(1, "deliver", {}),
    step(1, "rights", { device, teams: fc.subarray([...TEAMS]) }),
    step(1, "restart", { node, isLater: fc.boolean() }),
    step(1, "reload", { device, tab, isLater: fc.boolean() }),
    step(1, "back up", { device }),
    step(1, "restore", { device, haveNodesMet: fc.boolean() }),
  ),
  { minLength: 30, maxLength: 70 },
);

const [busyDevice, anyNode] = [fc.constantFrom(0, 0, 0, 2, 2), fc.nat(2)];
const rareFaults = fc.array(
  fc.constantFrom(undefined, undefined, undefined, "lose-request", "lose-response", "delay"),
  { maxLength: 8 },
);
const apart = [
  step(14, "write", {
    device: busyDevice,
    tab,
    edit: fc.oneof(
      edit,
      edit.map((one) => ({ ...one, edit: "none" as const })),
    ),
  }),
  step(8, "sync", { device: busyDevice, tabs: fc.constantFrom([0], [1], [0, 1]), node: anyNode, faults: rareFaults }),
  step(6, "pages", {
    device: busyDevice,
    tab,
    nodes: fc.array(anyNode, { minLength: 1, maxLength: 2 }),
    pageBytes: fc.constantFrom(1, 1_500, 5_000),
    requests: fc.integer({ min: 1, max: 12 }),
  }),
  step(3, "transfer", { node: anyNode, pick: fc.nat(100) }),
  step(3, "pull", { node: anyNode, messages: fc.constantFrom(6, 20, 1_000, 1_000, 1_000) }),
  step(1, "deliver", {}),
  step(1, "restart", { node: anyNode, isLater: fc.constant(false) }),
  step(1, "reload", { device: busyDevice, tab, isLater: fc.constant(false) }),
] as const;
const passingTime = [step(4, "hours", { hours: fc.constantFrom(13, 13, 25) }), step(1, "purge", {})] as const;
const LENGTH = { minLength: 40, maxLength: 80 };

/**
 * Three nodes that seldom meet, and downloads that break off or alternate between the nodes. Days pass, so confirmed
 * transactions expire and receipts are purged.
 */
export const daysApart = fc.array(fc.oneof(...apart, ...passingTime), LENGTH);

/** Inserts one step into the first `length` steps of `daysApart`. */
const around = <T>({ arbitrary }: { readonly arbitrary: fc.Arbitrary<T> }, at: number, length: number) =>
  fc.tuple(daysApart, arbitrary).map(([all, one]) => [...all.slice(0, at), one, ...all.slice(at, length)]);

export const weakConnection = around(step(1, "weak", { device, node: anyNode }), 15, 15);

export const nodesInTurn = around(
  step(1, "in turn", { device, nodes: fc.shuffledSubarray([0, 1, 2], { minLength: 2 }) }),
  15,
  15,
);

/** Has no purge, which would remove the history that the revert needs. */
export const withRevert = around(step(1, "revert", { device: busyDevice, node: anyNode }), 25, 50).map((all) =>
  all.filter(({ type }) => type !== "purge"),
);

type StepOf<A> = A extends fc.Arbitrary<(infer T)[]> ? T : never;

export type Step = StepOf<typeof shortFaults | typeof weakConnection | typeof nodesInTurn | typeof withRevert>;

export type Edit = (Step & { type: "write" })["edit"];
