import type { SeededRandom } from "../seeded-random.js";
import type { ActionKind, LaterAction } from "./action.js";
import { drawDeletionRace } from "./deletion-races.js";
import type { ActKind } from "./fault-profile.js";
import type { Plan } from "./plan.js";
import { drawRemovalRace } from "./removal-races.js";
import { drawRush } from "./rushes.js";

/** The maximum time that a procedure keeps a node offline. Runs are too short for longer outages. */
const AWAY_MS_MAX = 30_000;

const DAY_MS = 86_400_000;

/** Generates the actions for one multi-step procedure, in time order. Other actions may happen between them. */
export const drawAct = (kind: ActKind, plan: Plan, random: SeededRandom): readonly LaterAction[] => {
  const node = random.below(plan.nodes);
  switch (kind) {
    case "written-while-away":
      return drawAway(node, [], plan, random);
    case "refresh-asking": {
      const from = supplierOf(node, plan, random);
      return drawAway(node, [...untold(node, plan, random), { kind: "refresh-asking", node, from }], plan, random);
    }
    case "backup-restored": {
      const restore = { kind: "restore-backup", node, age: random.below(2) } as const;
      return drawAway(node, [random.chance(0.7) ? { ...restore, isAsking: true } : restore], plan, random);
    }
    case "disk-emptied":
      return drawEmptied(node, random);
    case "feed-followed":
      return drawFollowed(node, plan, random);
    case "kind-changed":
      return drawKindChange(node, plan, random);
    case "clock-wrong-once":
      return drawWrongClock(node, random);
    case "entry-outgrown":
      return drawOutgrown(node, plan, random);
    case "domains-merged":
      return drawMerged(node, plan, random);
    case "discarded-recovered":
      return drawRecovered(node, plan, random);
    case "brought-back":
      return drawBroughtBack(node, plan, random);
    case "imported":
      return drawImports(node, plan, random);
    case "reverted":
      return drawReverted(node, plan, random);
    case "deletion-raced":
      return drawDeletionRace(plan, random);
    case "removal-raced":
      return drawRemovalRace(plan, random);
    case "rush":
      return drawRush(plan, random);
    case "written-back":
      return [{ afterMs: 0, action: { kind: "write-back", node, seed: random.word() } }];
    case "conflicts-settled":
      return drawSettled(node, plan, random);
  }
};

/**
 * Disconnects a node while it and another node change and delete entries. The node reconnects either before or after
 * its deletions are purged.
 *
 * @param actions What the operator does after the node has reconnected.
 */
const drawAway = (
  node: number,
  actions: readonly ActionKind[],
  plan: Plan,
  random: SeededRandom,
): readonly LaterAction[] => {
  const keptMs = Math.min(plan.changelogMaxAgeMs, AWAY_MS_MAX);
  const isLong = keptMs === plan.changelogMaxAgeMs && random.chance(0.7);
  const awayMs = Math.round(keptMs * (isLong ? 1.1 + 0.3 * random.fraction() : 0.05 + 0.3 * random.fraction()));
  const other = random.below(plan.nodes);
  const deletions = random.pick([0.3, 1, 1]);
  const changes = [node, node, node, other].map((at): LaterAction => {
    const action: ActionKind = random.chance(deletions)
      ? { kind: "delete", node: at, entry: random.below(8) }
      : { kind: "write", node: at, seed: random.word() };
    return { afterMs: 1, action };
  });
  const purges = [node, other].map((at): LaterAction => ({ afterMs: awayMs, action: { kind: "purge", node: at } }));
  return [
    { afterMs: 0, action: { kind: "backup", node } },
    { afterMs: 0, action: { kind: "partition", side: [node], ms: awayMs + 100, way: "both" } },
    ...changes,
    ...(isLong ? purges : []),
    ...actions.map((action) => ({ afterMs: awayMs + 101, action })),
  ];
};

/** Breaks the partners' next connections, so that they receive nothing before `node` checks for local changes. */
const untold = (node: number, { edges }: Plan, random: SeededRandom): readonly ActionKind[] =>
  edges.flatMap((edge): ActionKind[] => {
    if (edge.from !== node && edge.to !== node) return [];
    const partner = edge.from === node ? edge.to : edge.from;
    return [{ kind: "cut", from: partner, to: node, way: "reply", afterBytes: random.between(0, 60) }];
  });

/**
 * Discards changes that only one node had, and recovers them on the same node or a different node, sometimes on two
 * nodes at once.
 */
const drawRecovered = (node: number, plan: Plan, random: SeededRandom): readonly LaterAction[] => {
  const replace: ActionKind = random.chance(0.6)
    ? { kind: "refresh", node, from: supplierOf(node, plan, random) }
    : { kind: "restore-backup", node, age: random.below(2), isAsking: true };
  const away = drawAway(node, [...untold(node, plan, random), replace], plan, random);
  const replacedMs = Math.max(...away.map(({ afterMs }) => afterMs));
  const recoveries = Array.from({ length: random.between(1, 2) }, (): LaterAction => {
    const action = { kind: "recover", node: random.below(plan.nodes), times: random.between(1, 2) } as const;
    return { afterMs: replacedMs + random.between(500, 4_000), action };
  });
  const writes = Array.from({ length: 3 }, (): LaterAction => {
    return { afterMs: 2, action: { kind: "write", node, seed: random.word() } };
  });
  return [...away, ...writes, ...recoveries.toSorted((left, right) => left.afterMs - right.afterMs)];
};

/** Deletes an entry, and later restores a deleted entry, often on two nodes at once. */
const drawBroughtBack = (node: number, plan: Plan, random: SeededRandom): readonly LaterAction[] => {
  const afterMs = random.between(1, 5_000);
  const entry = random.below(8);
  const nodes = random.chance(0.7) ? [node, random.below(plan.nodes)] : [random.below(plan.nodes)];
  return [
    { afterMs: 0, action: { kind: "delete", node, entry: random.below(8) } },
    ...nodes.map((at): LaterAction => ({ afterMs, action: { kind: "bring-back", node: at, entry } })),
  ];
};

/** Returns a node that `node` pulls from, or a random node if it pulls from no node. */
const supplierOf = (node: number, { edges, nodes }: Plan, random: SeededRandom): number => {
  const suppliers = edges.flatMap(({ from, to, pulls }) => {
    if (from === node && pulls !== "to") return [to];
    return to === node && pulls !== "from" ? [from] : [];
  });
  return suppliers.length === 0 ? random.below(nodes) : random.pick(suppliers);
};

/**
 * Generates a sequence in which an application follows the change feed and then pauses, sometimes for longer than
 * `changelog_max_age`. An entry is deleted during the pause.
 */
const drawFollowed = (node: number, plan: Plan, random: SeededRandom): readonly LaterAction[] => {
  const keptMs = Math.min(plan.changelogMaxAgeMs, AWAY_MS_MAX);
  const awayMs = Math.round(keptMs * (random.chance(0.5) ? 1.3 : 0.3) * (0.9 + 0.2 * random.fraction()));
  const beforeMs = random.between(100, 2_000);
  const write = (afterMs: number): LaterAction => ({ afterMs, action: { kind: "write", node, seed: random.word() } });
  return [
    { afterMs: 0, action: { kind: "follow", node } },
    write(beforeMs),
    { afterMs: beforeMs + 100, action: { kind: "leave-feed", node, ms: awayMs } },
    { afterMs: beforeMs + 101, action: { kind: "delete", node, entry: random.below(8) } },
    { afterMs: beforeMs + 100 + awayMs, action: { kind: "purge", node } },
    write(beforeMs + 200 + awayMs),
  ];
};

/**
 * Generates a sequence in which two nodes change an attribute's merge type one after the other. Both nodes add to the
 * attribute before and after the change.
 */
const drawKindChange = (node: number, plan: Plan, random: SeededRandom): readonly LaterAction[] => {
  const other = random.below(plan.nodes);
  const entry = random.below(4);
  const add = (afterMs: number, at: number): LaterAction => ({
    afterMs,
    action: { kind: "add", node: at, entry, seed: random.word() },
  });
  const schema = (afterMs: number, at: number): LaterAction => ({
    afterMs,
    action: { kind: "schema", node: at, isNext: true },
  });
  const adoptedMs = random.between(1_000, 2_000);
  const later = [node, node, other].map((at, index) => add(adoptedMs + 200 * (index + 1), at));
  return [add(0, node), add(1, node), add(2, other), schema(adoptedMs, node), schema(adoptedMs + 1, other), ...later];
};

/** Generates a sequence in which a node's clock is months ahead during one write, and is then corrected. */
const drawWrongClock = (node: number, random: SeededRandom): readonly LaterAction[] => {
  const ms = random.between(30, 400) * DAY_MS;
  const write = (afterMs: number): LaterAction => ({ afterMs, action: { kind: "write", node, seed: random.word() } });
  return [
    { afterMs: 0, action: { kind: "clock-jump", node, ms } },
    write(1),
    { afterMs: 100, action: { kind: "clock-jump", node, ms: -ms } },
    write(200),
  ];
};

/**
 * Generates a sequence in which two disconnected nodes together grow an entry beyond its size limit. After they
 * reconnect, one of them shrinks the entry.
 */
const drawOutgrown = (node: number, { nodes }: Plan, random: SeededRandom): readonly LaterAction[] => {
  const other = (node + 1) % nodes;
  const entry = random.below(4);
  const apartMs = random.between(200, 2_000);
  const shrink = { kind: "shrink", node: other, isDeletion: random.chance(0.5) } as const;
  return [
    { afterMs: 0, action: { kind: "partition", side: [node], ms: apartMs, way: "both" } },
    ...[node, other].map((at): LaterAction => {
      return { afterMs: 50, action: { kind: "fill", node: at, entry, seed: random.word() } };
    }),
    { afterMs: apartMs + 4_000, action: shrink },
  ];
};

/**
 * Generates a sequence in which a node with an empty disk accepts writes while it is disconnected. An operator then
 * joins the node to the cluster and keeps the node's data.
 */
const drawMerged = (node: number, plan: Plan, random: SeededRandom): readonly LaterAction[] => {
  const downMs = random.between(5, 200);
  const apartMs = downMs + random.between(500, 3_000);
  const writes = Array.from({ length: random.between(2, 8) }, (): LaterAction => {
    return { afterMs: random.between(downMs + 100, apartMs), action: { kind: "write", node, seed: random.word() } };
  });
  return [
    { afterMs: 0, action: { kind: "partition", side: [node], ms: apartMs, way: "both" } },
    { afterMs: 0, action: { kind: "empty-disk", node, downMs } },
    ...writes.toSorted((left, right) => left.afterMs - right.afterMs),
    { afterMs: apartMs + 1, action: { kind: "merge-domains", node, from: supplierOf(node, plan, random) } },
  ];
};

/**
 * Generates a sequence in which files are imported and imports are undone, mostly on one node, while other writes
 * continue.
 */
const drawImports = (node: number, { nodes }: Plan, random: SeededRandom): readonly LaterAction[] => {
  let afterMs = 0;
  return Array.from({ length: random.between(4, 10) }, (): LaterAction => {
    afterMs += random.between(1, 200);
    const kind = random.pick([
      "import-list",
      "import-list",
      "import-export",
      "undo-import",
      "write",
      "write-back",
    ] as const);
    return { afterMs, action: { kind, node: random.chance(0.75) ? node : random.below(nodes), seed: random.word() } };
  });
};

/**
 * Generates a sequence in which two users resolve conflicts at the same time. They often pick the same conflict, and
 * may or may not pick the same resolution.
 */
const drawSettled = (node: number, { nodes }: Plan, random: SeededRandom): readonly LaterAction[] => {
  const seed = random.word();
  const other = random.word();
  return [
    { afterMs: 0, action: { kind: "settle", node, seed } },
    { afterMs: 1, action: { kind: "settle", node: random.below(nodes), seed: random.chance(0.5) ? seed : other } },
  ];
};

/**
 * Generates a sequence in which a job makes incorrect writes while clerks continue to work. The incorrect writes are
 * then reverted, often on two nodes at once, and sometimes a revert or a workload transaction is reverted too. In half
 * of the sequences, one node is disconnected throughout, so that the reverts start from different states and that
 * node's writes arrive late.
 */
const drawReverted = (node: number, { nodes }: Plan, random: SeededRandom): readonly LaterAction[] => {
  const actions: LaterAction[] = [];
  const somewhere = () => ({ node: random.chance(0.5) ? node : random.below(nodes), seed: random.word() });
  const add = (gapMs: number, action: ActionKind): void => {
    actions.push({ afterMs: (actions.at(-1)?.afterMs ?? 0) + gapMs, action });
  };
  add(0, { kind: "edit-product", ...somewhere(), node });
  for (let left = random.between(2, 5); left > 0; left -= 1)
    add(random.between(25, 300), { kind: random.chance(0.5) ? "mistake" : "edit-product", ...somewhere() });
  if (random.chance(0.5)) {
    const offline = random.below(nodes);
    const there = () => ({ node: offline, seed: random.word() });
    add(random.between(1, 300), { kind: "partition", side: [offline], ms: random.between(300, 2_000), way: "both" });
    add(1, { kind: "mistake", ...somewhere() });
    add(random.between(1, 50), { kind: "edit-product", ...there() });
    add(random.between(1, 50), { kind: "revert", target: "mistakes", ...there() });
    add(random.between(1, 50), { kind: random.chance(0.3) ? "mistake" : "edit-product", ...there() });
  }
  add(random.between(1, 500), { kind: "revert", target: "mistakes", ...somewhere() });
  if (random.chance(0.6)) add(1, { kind: "revert", target: "mistakes", ...somewhere(), node: random.below(nodes) });
  if (random.chance(0.5)) add(random.between(1, 100), { kind: "edit-product", ...somewhere() });
  if (random.chance(0.3)) add(random.between(25, 500), { kind: "revert", target: "repair", ...somewhere() });
  if (random.chance(0.5)) add(random.between(1, 100), { kind: "revert", target: "any", ...somewhere() });
  return actions;
};

/** Generates a sequence in which a node loses its disk, and accepts writes before its operator notices. */
const drawEmptied = (node: number, random: SeededRandom): readonly LaterAction[] => {
  const downMs = random.between(5, 2_000);
  const writes = Array.from({ length: random.between(0, 3) }, (_, index): LaterAction => {
    return { afterMs: downMs + 20 * (index + 1), action: { kind: "write", node, seed: random.word() } };
  });
  return [{ afterMs: 0, action: { kind: "empty-disk", node, downMs } }, ...writes];
};
