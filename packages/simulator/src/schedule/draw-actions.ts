import type { Way } from "../network/way.js";
import type { SeededRandom } from "../seeded-random.js";
import type { Action, ActionKind, ActionOf } from "./action.js";
import { drawAct } from "./draw-acts.js";
import { type ActKind, ALL_ACTS, ALL_KINDS, type FaultKind, type TroubleKind } from "./fault-profile.js";
import { drawIncidentActions } from "./incidents.js";
import { isPurging, type Plan } from "./plan.js";

/**
 * Yields an endless series of actions in time order. The series depends only on the plan and the random generator,
 * never on the effects of the actions.
 */
export function* drawActions(plan: Plan, random: SeededRandom): Generator<Action> {
  // The remaining actions from the multi-step procedures that have started.
  let later: readonly Action[] = [];
  let atMs = 0;
  for (;;) {
    atMs += drawGapMs(random);
    yield* later.filter((action) => action.atMs <= atMs);
    later = later.filter((action) => action.atMs > atMs);
    const kind = drawKind(plan, random);
    if (isAct(kind)) {
      const begun = drawAct(kind, plan, random).map(({ afterMs, action }) => actionAt(atMs + afterMs, action));
      later = [...later, ...begun].sort((left, right) => left.atMs - right.atMs);
      // In most cases, nothing else happens during a multi-step procedure.
      if (random.chance(0.8)) atMs = Math.max(atMs, ...begun.map((action) => action.atMs));
      continue;
    }
    for (const { afterMs, action } of drawFaultActions(kind, plan, random)) {
      atMs += afterMs;
      yield actionAt(atMs, action);
    }
  }
}

const drawKind = ({ faults }: Plan, random: SeededRandom): FaultKind | undefined => {
  let draw = random.fraction();
  return ALL_KINDS.find((kind) => {
    draw -= faults[kind] ?? 0;
    return draw < 0;
  });
};

const isAct = (kind: FaultKind | undefined): kind is ActKind => ALL_ACTS.some((act) => act === kind);

/**
 * Yields the final actions of a run whose plan includes a restore, or a refresh that discards local changes. First, all
 * nodes converge. Then one node writes, replicates some of the writes, and is restored or refreshed. These actions come
 * last so that no later write can mask a bug. A run with an incident ends with the actions of that incident instead.
 */
export function* drawLastActions(plan: Plan, atMs: number, random: SeededRandom): Generator<Action> {
  if (plan.incident) return yield* drawIncidentActions(plan, plan.incident, atMs, random);
  const kinds = (["refresh-discarding", "restore"] as const).filter((kind) => plan.faults[kind] > 0);
  const loss = kinds.length === 0 ? undefined : drawFault(random.pick(kinds), plan, random);
  if (loss === undefined || !isOfLoss(loss)) return;
  yield actionAt(atMs, { kind: "heal" });
  let nowMs = atMs;
  for (const { afterMs, action } of drawPartTold(loss, plan, random)) {
    nowMs += afterMs;
    yield actionAt(nowMs, action);
  }
  yield actionAt(nowMs + random.between(200, 3_000), { kind: "compare", node: loss.node });
}

const actionAt = (atMs: number, action: ActionKind): Action => ({ atMs: Math.round(atMs * 1_000) / 1_000, ...action });

/** An action, with its delay in milliseconds after the previous action. */
interface TimedAction {
  readonly afterMs: number;
  readonly action: ActionKind;
}

const atOnce = (action: ActionKind): TimedAction => ({ afterMs: 0, action });

/**
 * Picks a random delay before the next action. The delays produce bursts, pauses, and occasionally a long idle period.
 */
const drawGapMs = (random: SeededRandom): number => {
  const draw = random.fraction();
  if (draw < 0.55) return random.fraction() * 40;
  if (draw < 0.9) return random.fraction() * 800;
  if (draw < 0.98) return random.fraction() * 6_000;
  return random.fraction() * 30_000;
};

const drawFaultActions = (kind: TroubleKind | undefined, plan: Plan, random: SeededRandom): readonly TimedAction[] => {
  if (kind === undefined) return [atOnce(drawWork(plan, random))];
  const action = drawFault(kind, plan, random);
  if (action.kind === "roll-back" && random.chance(0.7)) return drawRollbacks(action, plan, random);
  return isOfLoss(action) && random.chance(0.5) ? drawPartTold(action, plan, random) : [atOnce(action)];
};

/** An action that discards the changes that only one node has. */
type Loss = Extract<ActionKind, { readonly kind: "refresh" | "restore" }>;

const isOfLoss = (action: ActionKind): action is Loss => action.kind === "refresh" || action.kind === "restore";

/**
 * Generates a sequence in which a node writes, its partners receive some of the writes before their connections break,
 * and the node then loses its own copy of the writes.
 */
const drawPartTold = (loss: Loss, { edges, latencyMs }: Plan, random: SeededRandom): readonly TimedAction[] => {
  const { node } = loss;
  const wayMs = (latencyMs[0] + latencyMs[1]) / 2;
  const pullers = edges.flatMap(({ from, to }) => (from === node ? [to] : to === node ? [from] : []));
  const source = loss.kind === "refresh" ? loss.from : undefined;
  const cuts = pullers.map((from): TimedAction => {
    const afterBytes = from === source ? random.between(0, 60) : random.between(100, 600);
    return atOnce({ kind: "cut", from, to: node, way: "reply", afterBytes });
  });
  const writes = Array.from({ length: random.between(2, 6) }, () =>
    atOnce({ kind: "write", node, seed: random.word() } as const),
  );
  // A refresh takes about eight one-way latencies until the databases are swapped. The first chunk arrives after three
  // latencies.
  const waitMs = wayMs * (2 + 6 * random.fraction());
  const pause: TimedAction = { afterMs: waitMs, action: { kind: "pull-now", node } };
  if (loss.kind === "refresh") return [...cuts, atOnce(loss), pause, ...writes];
  return [atOnce({ kind: "photograph", node }), ...cuts, ...writes, { afterMs: waitMs, action: loss }];
};

/**
 * A node writes after a snapshot, is rolled back, and writes again, up to three times in a row. A partition often
 * separates the node from the partners that have its lost writes.
 */
const drawRollbacks = (rollback: ActionOf<"roll-back">, plan: Plan, random: SeededRandom): readonly TimedAction[] => {
  const { downMs, node } = rollback;
  const writesAfter = (afterMs: number): TimedAction[] =>
    Array.from({ length: random.between(2, 4) }, (_, index) => ({
      afterMs: index === 0 ? afterMs : 30,
      action: { kind: "write", node, seed: random.word() },
    }));
  const reboot = { kind: "crash", node, inThe: "middle", afterEffects: 1, downMs: 50, unsynced: "lost" } as const;
  // A disk that has reached its limit on writer UUIDs may be rolled back only in a run that tolerates forks.
  const reboots = Array.from({ length: plan.memorySnapshots ? (plan.writerBudget ?? 0) : 0 }, () => [
    { afterMs: 200, action: { ...reboot, isSilent: false } },
    ...writesAfter(0).slice(0, 1),
    ...writesAfter(1_500).slice(0, 1),
  ]).flat();
  const photograph: TimedAction = { afterMs: reboots.length > 0 ? 500 : 0, action: { kind: "photograph", node } };
  const actions = [...reboots, photograph, ...writesAfter(0)];
  for (let rounds = random.between(1, 3); rounds > 0; rounds -= 1) {
    actions.push({ afterMs: random.between(20, 600), action: { ...rollback, age: 0, ...drawResume(plan, random) } });
    if (random.chance(0.6))
      actions.push(atOnce({ kind: "partition", side: drawSide(plan, random), ms: downMs + 4_000, way: "both" }));
    actions.push(...writesAfter(downMs + 100));
  }
  return actions;
};

const drawWork = (plan: Plan, random: SeededRandom): ActionKind => {
  const node = random.below(plan.nodes);
  const draw = random.fraction();
  if (draw < 0.04 && plan.sites && plan.siteFeatures?.changesRights)
    return { kind: "site-rights", node: random.pick(plan.sites), seed: random.word() };
  if (draw < 0.78) return { kind: "write", node, seed: random.word() };
  if (draw < 0.85) return { kind: "photograph", node };
  if (draw < 0.88) return { kind: "pull-now", node };
  if (draw < 0.92) return { kind: "purge", node };
  if (draw < 0.94) return { kind: "verify", node };
  return { kind: "compare", node };
};

const drawFault = (kind: TroubleKind, plan: Plan, random: SeededRandom): ActionKind => {
  const node = random.below(plan.nodes);
  const edge = random.below(plan.edges.length);
  const [from, to] = drawPair(plan, random);
  const way: Way = random.chance(0.75) ? "reply" : "request";
  const downMs = random.chance(0.7) ? random.between(5, 2_000) : random.between(2_000, 20_000);
  const inThe = random.chance(0.5) ? ("commit" as const) : ("middle" as const);
  const crash = {
    kind: "crash" as const,
    node,
    downMs,
    isSilent: random.chance(0.3),
    inThe,
    afterEffects: inThe === "commit" ? random.between(1, 4) : random.between(1, 40),
  };
  switch (kind) {
    case "frame-lost":
      return { kind: "stall", from, to, way, afterBytes: random.between(0, 600) };
    case "frame-delayed":
      return { kind: "slow", from, to, extraMs: random.between(50, 3_000), ms: random.between(100, 8_000) };
    case "connection-cut":
      return {
        kind: "cut",
        from,
        to,
        way,
        afterBytes: random.chance(0.5) ? random.between(0, 300) : random.between(0, 4_000),
      };
    case "connection-duplicated":
      return { kind: "duplicate", from, to };
    case "partition":
      return { kind: "partition", side: drawSide(plan, random), ms: random.between(100, 20_000), way: "both" };
    case "one-way-partition":
      return {
        kind: "partition",
        side: drawSide(plan, random),
        ms: random.between(100, 20_000),
        way: random.pick(["in", "out"] as const),
      };
    case "crash-unsynced-lost":
      return { ...crash, unsynced: "lost" };
    case "crash-unsynced-kept":
      return { ...crash, unsynced: "kept" };
    case "crash-torn-batch":
      return { ...crash, unsynced: "torn" };
    case "restart":
      return { kind: "restart", node, downMs };
    case "long-outage":
      return { kind: "outage", node, downMs: outageMs(plan, random) };
    case "disk-full":
      return { kind: "disk-full", node, ms: random.between(10, 5_000) };
    case "read-error":
      return { kind: "read-error", node, reads: random.between(1, 3) };
    case "write-error":
      return { kind: "write-error", node };
    case "clock-jump-ahead":
      return {
        kind: "clock-jump",
        node,
        ms: random.chance(0.7) ? random.between(1, 15_000) : random.between(15_000, 60_000),
      };
    case "clock-jump-back":
      return { kind: "clock-jump", node, ms: -random.between(1, 60_000) };
    case "clock-drift":
      return { kind: "clock-rate", node, rate: 0.5 + random.fraction() };
    case "clock-stopped":
      return { kind: "clock-rate", node, rate: 0 };
    case "restore":
      return { kind: "restore", node, age: random.below(3), downMs, afterEffects: random.between(1, 30) };
    case "refresh-discarding":
      return { kind: "refresh", node: from, from: to };
    case "disk-rolled-back":
      return { kind: "roll-back", node, age: random.below(3), downMs, memory: memoryAfter(plan, downMs) };
    case "disk-cloned":
      return { kind: "clone", node, ...(plan.memorySnapshots && { memory: "restored" }) };
    case "partner-removed":
      return { kind: "partner-removed", edge, ms: random.between(100, 30_000) };
    case "partner-added":
      return { kind: "partner-added", from: node, to: random.below(plan.nodes) };
    case "partner-renewed":
      return { kind: "renew", node };
    case "schema-change":
      return { kind: "schema", node, isNext: random.chance(0.7) };
    case "hostile-frame":
      return { kind: "hostile", from, to, way, frame: drawHostile(random) };
  }
};

/** The first write follows 100 ms after a resume, so the clock is set before all writes, between them, or after them. */
const drawResume = ({ resumes }: Plan, random: SeededRandom): Pick<ActionOf<"roll-back">, "clockSetAfterMs"> =>
  resumes && random.chance(0.6) ? { clockSetAfterMs: random.pick([90, 90, 140, 2_000]) } : {};

/** A short downtime means that only the files were replaced, without a reboot. */
const memoryAfter = ({ memorySnapshots }: Plan, downMs: number): "erased" | "kept" | "restored" =>
  memorySnapshots ? "restored" : downMs < 1_000 ? "kept" : "erased";

/** Picks a random duration for an outage. In runs that purge, the outage is longer than `changelog_max_age`. */
const outageMs = (plan: Plan, random: SeededRandom): number => {
  const keptMs = isPurging(plan) ? plan.changelogMaxAgeMs : 60_000;
  return Math.round(keptMs * (1.1 + 4 * random.fraction()));
};

const drawHostile = (random: SeededRandom) => ({
  form: random.pick(["mutated", "mutated", "truncated", "invented", "random", "oversized"] as const),
  seed: random.word(),
});

/** Returns the consumer and the supplier of a random edge. */
const drawPair = ({ edges }: Plan, random: SeededRandom): readonly [number, number] => {
  const { from, to, pulls } = random.pick(edges);
  const isTurned = pulls === "to" || (pulls === "both" && random.chance(0.5));
  return isTurned ? [to, from] : [from, to];
};

const drawSide = ({ nodes }: Plan, random: SeededRandom): readonly number[] => {
  const side = Array.from({ length: nodes }, (_, index) => index).filter(() => random.chance(0.4));
  return side.length === 0 || side.length === nodes ? [random.below(nodes)] : side;
};
