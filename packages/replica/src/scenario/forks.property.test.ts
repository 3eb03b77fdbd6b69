import type { ServerUuid, Uuid } from "@concordat/crdt";
import type { Storage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { goBack, photographDisk } from "../testing/disks.js";
import { closeAll, expectConverged, pullOnce, refreshFrom, type TestNode, topology } from "../testing/test-topology.js";

/** One step in a random history in which any disk may be rolled back, even repeatedly. */
type Step =
  | { readonly kind: "create" | "tag" | "retitle"; readonly at: number }
  | { readonly kind: "pull"; readonly at: number; readonly from: number }
  | { readonly kind: "photograph" | "go-back"; readonly at: number };

const NODES = 3;
/** This exceeds the maximum amount by which the first change ID after startup can be ahead of the clock. */
const LEAP_MS = Math.ceil(REPLICA_LIMITS.startLeapMicrosMax / 1_000);
const node = fc.nat(NODES - 1);
const kinds = <K extends Step["kind"]>(...all: K[]) => fc.record({ kind: fc.constantFrom(...all), at: node });

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: kinds("create", "tag", "retitle") },
  { weight: 7, arbitrary: fc.record({ kind: fc.constant("pull" as const), at: node, from: node }) },
  { weight: 2, arbitrary: kinds("photograph", "go-back") },
);

/** An acknowledged write. */
interface Acknowledged {
  readonly kind: "create" | "tag";
  readonly uuid: Uuid;
  readonly value: number;
}

interface Photograph {
  readonly disk: Storage;
  readonly server: ServerUuid;
}

/** A disk that was rolled back after other nodes had seen its later changes. */
interface Fork {
  readonly server: ServerUuid;
  readonly sinceMicros: number;
  /** The lineages of the lost changes that other nodes have received. */
  readonly lost: ReadonlySet<bigint>;
}

class History {
  readonly photographs: Photograph[] = [];
  readonly forks: Fork[] = [];
  acknowledged: Acknowledged[] = [];

  constructor(
    readonly nodes: TestNode[],
    readonly shared: Uuid,
  ) {}

  at(index: number): TestNode {
    return this.nodes[index] as TestNode;
  }

  /** Records the changes that the node at `index` lost in its rollback, if other nodes have received them. */
  noteFork(index: number): void {
    const { replica } = this.at(index);
    const server = replica.serverUuid;
    const sinceMicros = replica.ruv().get(server)?.seen ?? 0;
    const lost = new Set<bigint>();
    for (const node of this.nodes) {
      const lineage = node.replica.ruv().get(server)?.lineage;
      if (lineage && lineage.at > sinceMicros) lost.add(lineage.hash);
    }
    if (lost.size > 0) this.forks.push({ server, sinceMicros, lost });
  }

  get #openForks(): Fork[] {
    return this.forks.filter(({ server }) => this.nodes.some(({ replica }) => replica.serverUuid === server));
  }

  /**
   * Returns whether the disk may be rolled back to this snapshot. Only one fork may be unrepaired at a time. Each
   * server may fork only once, because a second rollback would erase the only record that the first fork was repaired.
   */
  mayGoBackTo({ server }: Photograph): boolean {
    return this.#openForks.length === 0 && !this.forks.some((fork) => fork.server === server);
  }

  /**
   * Returns whether `node` was rolled back and has not yet contacted a node that could reveal the rollback. A refresh
   * would now erase the evidence. See packages/replica/src/lineage/README.md.
   */
  isNotFoundOut({ replica }: TestNode): boolean {
    return this.#openForks.some(({ server }) => server === replica.serverUuid);
  }

  /**
   * Returns whether this pull is outside the guarantees in packages/replica/src/lineage/README.md. That is the case if
   * two other nodes have different histories of a server whose fork is undetected. It is also the case if the consumer
   * would detect the fork, but the forked server cannot ask the consumer for the fork point.
   */
  isBeyondPromise(consumer: TestNode, supplier: TestNode): boolean {
    return this.#openForks.some((fork) => {
      const [theirs, ours] = [historyOf(consumer, fork), historyOf(supplier, fork)];
      if (consumer.replica.serverUuid === fork.server) return false;
      if (supplier.replica.serverUuid === fork.server) return theirs === "lost";
      return theirs !== ours && theirs !== "both" && ours !== "both";
    });
  }
}

/** Returns which branch of a forked server's history `node` has seen. */
const historyOf = ({ replica }: TestNode, { server, sinceMicros, lost }: Fork): "both" | "lost" | "written-again" => {
  const lineage = replica.ruv().get(server)?.lineage;
  if (lineage === undefined || lineage.at <= sinceMicros) return "both";
  return lost.has(lineage.hash) ? "lost" : "written-again";
};

/**
 * The cluster's first node is rolled back. It has no changes in common with the partner that reveals the fork, except
 * for its own changes.
 */
const NOTHING_ELSE_IN_COMMON: Step[] = [
  { kind: "create", at: 2 },
  { kind: "pull", at: 0, from: 2 },
  { kind: "go-back", at: 2 },
  { kind: "pull", at: 2, from: 0 },
  { kind: "create", at: 0 },
  { kind: "create", at: 1 },
  { kind: "pull", at: 1, from: 0 },
  { kind: "pull", at: 2, from: 1 },
  { kind: "go-back", at: 1 },
  { kind: "create", at: 0 },
  { kind: "pull", at: 1, from: 2 },
  { kind: "go-back", at: 0 },
  { kind: "create", at: 0 },
  { kind: "create", at: 1 },
];

/** The rolled-back node needs a refresh because it has changes that another node has withdrawn. */
const REFRESHED_BEFORE_IT_IS_FOUND_OUT: Step[] = [
  { kind: "retitle", at: 1 },
  { kind: "pull", at: 0, from: 1 },
  { kind: "photograph", at: 1 },
  { kind: "create", at: 1 },
  { kind: "photograph", at: 0 },
  { kind: "pull", at: 0, from: 1 },
  { kind: "retitle", at: 0 },
  { kind: "go-back", at: 1 },
  { kind: "pull", at: 1, from: 0 },
  { kind: "create", at: 0 },
  { kind: "pull", at: 2, from: 0 },
  { kind: "go-back", at: 0 },
  { kind: "create", at: 0 },
];

/** A partner's version vector still covers changes that the server withdrew during fork recovery. */
const CLAIMED_AFTER_ITS_WITHDRAWAL: Step[] = [
  { kind: "create", at: 2 },
  { kind: "pull", at: 0, from: 2 },
  { kind: "go-back", at: 2 },
  { kind: "create", at: 0 },
  { kind: "create", at: 0 },
  { kind: "create", at: 2 },
  { kind: "pull", at: 1, from: 2 },
];

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

test("after disks are rolled back, every acknowledged write that any node still has reaches all nodes", async () => {
  let stuck = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 50, size: "max" }), async (steps) => {
      const nodes = await topology(["a", "b", "c"]);
      const [first] = nodes as [TestNode];
      const history = new History(nodes, await first.replica.create({ title: -1 }));
      for (const consumer of nodes.slice(1)) await pullOnce(consumer, first);
      for (const each of nodes) history.photographs.push(await photographOf(each));
      for (const [value, item] of steps.entries()) await play(history, item, value);
      let isStuck = false;
      for (let round = 0; round < 2 * NODES; round += 1) isStuck = await meetAll(history);
      if (isStuck) {
        stuck += 1;
        return closeAll(nodes);
      }
      for (const { name, replica } of nodes) {
        const held = await holdings(replica);
        expect(
          history.acknowledged.map(nameOf).filter((write) => !held.has(write)),
          `${name} lacks`,
        ).toEqual([]);
      }
      await expectConverged(nodes);
      await closeAll(nodes);
    }),
    {
      numRuns: ROUNDS,
      examples: [[NOTHING_ELSE_IN_COMMON], [REFRESHED_BEFORE_IT_IS_FOUND_OUT], [CLAIMED_AFTER_ITS_WITHDRAWAL]],
    },
  );
  // A pair of nodes gets stuck about once in several thousand runs.
  expect(stuck).toBeLessThan(3);
});

const play = async (history: History, item: Step, value: number): Promise<void> => {
  for (const { clock } of history.nodes) clock.advance(1);
  const { replica } = history.at(item.at);
  switch (item.kind) {
    case "create":
      history.acknowledged.push({ kind: "create", uuid: await replica.create({ title: value }), value });
      return;
    case "tag":
      await replica.modify(history.shared, { tags: { add: [value] } });
      history.acknowledged.push({ kind: "tag", uuid: history.shared, value });
      return;
    case "retitle":
      return replica.modify(history.shared, { title: value });
    case "pull":
      if (item.at !== item.from) await meet(history, item.at, item.from);
      return;
    case "photograph":
      history.photographs[item.at] = await photographOf(history.at(item.at));
      return;
    case "go-back": {
      const photograph = history.photographs[item.at];
      if (photograph === undefined || !history.mayGoBackTo(photograph)) return;
      // Advance the clock, because partners would never request new changes whose IDs are lower than the lost IDs. The
      // data model guarantees nothing in that case (see packages/replica/src/lineage/README.md).
      for (const { clock } of history.nodes) clock.advance(LEAP_MS);
      history.nodes[item.at] = await goBack(history.at(item.at), photograph.disk);
      history.noteFork(item.at);
      await forgetWhatNobodyHas(history);
    }
  }
};

const photographOf = async (node: TestNode): Promise<Photograph> => ({
  server: node.replica.serverUuid,
  disk: await photographDisk(node),
});

/**
 * Pulls as a link does: it retries after a fork is detected, and refreshes if that is required.
 *
 * @returns whether the pair is stuck, either because the consumer must sync with another node first, or because the
 * supplier cannot ask the consumer for the fork point.
 */
const meet = async (history: History, at: number, from: number): Promise<boolean> => {
  const [consumer, supplier] = [history.at(at), history.at(from)];
  if (history.isBeyondPromise(consumer, supplier)) return false;
  const outcome = await pullOnce(consumer, supplier);
  if (outcome === "cut" || outcome.kind !== "refresh-required") return false;
  if (history.isNotFoundOut(consumer) || history.isBeyondPromise(supplier, consumer)) return true;
  await pullOnce(supplier, consumer);
  await refreshFrom(consumer, supplier, { discardLocalChanges: true });
  return false;
};

/** Lets all nodes pull from each other, and returns whether any pair is stuck. */
const meetAll = async (history: History): Promise<boolean> => {
  let isStuck = false;
  for (let at = 0; at < NODES; at += 1) {
    for (let from = 0; from < NODES; from += 1) if (at !== from && (await meet(history, at, from))) isStuck = true;
  }
  return isStuck;
};

const forgetWhatNobodyHas = async (history: History): Promise<void> => {
  const held = await Promise.all(history.nodes.map(({ replica }) => holdings(replica)));
  history.acknowledged = history.acknowledged.filter((write) => held.some((of) => of.has(nameOf(write))));
};

/**
 * Returns the writes that `replica` contains, including writes to entries that moved to another UUID during fork
 * recovery.
 */
const holdings = async (replica: TestNode["replica"]): Promise<Set<string>> => {
  const held = new Set<string>();
  for await (const { uuid, conflictOf, attributes } of replica.entries()) {
    const { title, tags } = attributes;
    if (typeof title === "number") held.add(nameOf({ kind: "create", uuid: conflictOf ?? uuid, value: title }));
    for (const tag of Array.isArray(tags) ? tags : [])
      held.add(nameOf({ kind: "tag", uuid: conflictOf ?? uuid, value: tag }));
  }
  return held;
};

const nameOf = ({ kind, uuid, value }: Acknowledged): string => `${kind} ${value} of ${uuid}`;
