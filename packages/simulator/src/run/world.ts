import type { DomainUuid, EntryState, ServerUuid } from "@concordat/crdt";
import { type Channel, DEFAULT_LIMITS } from "@concordat/protocol";
import type { Kinds, PartnerOptions, Replica, Schema } from "@concordat/replica";
import { StorageError } from "@concordat/storage";
import type { DiskImage } from "../disk/disk.js";
import { storedStates } from "../disk/stored-states.js";
import { historyOf } from "../model/content-check.js";
import { CounterLedger } from "../model/counter-ledger.js";
import { forgottenRemovals } from "../model/forgotten-removals.js";
import { History } from "../model/history.js";
import { ProductLedger } from "../model/product-ledger.js";
import type { SiteWrites } from "../model/site-writes.js";
import { Network } from "../network/network.js";
import { messageOf, type NodeContext, type NodeProcess, SimulatedNode } from "../node/simulated-node.js";
import type { Plan } from "../schedule/plan.js";
import { LOSING } from "../schedule/site-plan.js";
import type { Edge } from "../schedule/topology.js";
import { SeededRandom } from "../seeded-random.js";
import { quiescence } from "../system/event-loop.js";
import { type Checker, Violation } from "../violation.js";
import { DEFAULT_SCHEMA, defaultWorkload, NEXT_SCHEMA, type Workload } from "../workload.js";
import { Trace } from "../world/trace.js";
import { VirtualTime } from "../world/virtual-time.js";
import type { FeedFollower } from "./feed-follower.js";
import { Observer } from "./observer.js";

/**
 * The settings shared by all nodes. Some durations are shorter than the defaults, so that a run reaches states that
 * would otherwise take days.
 */
export const SETTINGS = {
  pollIntervalMs: 5_000,
  clockSkewMaxMs: 20_000,
  switchAfterMs: 4_000,
  chunkBytesMax: 256 * 1024,
  deadlines: { handshakeMs: 10_000, frameMs: 30_000, idleMs: 90_000 },
  /**
   * The maximum number of frames queued in one direction: the send window, plus a final message that is not awaited.
   */
  framesWaitingMax: 6,
  /** How long a process keeps running after its disk has failed, and how long it then stays down. */
  failedDiskMs: [20, 500],
} as const;

export interface WorldOptions {
  readonly plan: Plan;
  readonly schema: Schema;
  /** The kinds of each version of the application. */
  readonly kinds: readonly Kinds[];
  readonly workload: Workload;
  /** Set in a run with sites. */
  readonly siteWrites?: SiteWrites | undefined;
}

/** The state of one run: time, network, nodes and history. */
export class World {
  readonly plan: Plan;
  readonly schema: Schema;
  readonly kinds: readonly Kinds[];
  readonly workload: Workload;
  readonly siteWrites: SiteWrites | undefined;
  readonly time = new VirtualTime();
  readonly trace = new Trace();
  readonly history = new History();
  readonly counters = new CounterLedger();
  readonly products = new ProductLedger();
  /** The running copies of sites, by original. They are not among `nodes`, because they do not last. */
  readonly siteCopies = new Map<SimulatedNode, SimulatedNode>();
  readonly network: Network;
  readonly nodes: SimulatedNode[] = [];
  readonly edges: Edge[];
  /** How often each fault took effect. */
  readonly counts = new Map<string, number>();
  readonly observer: Observer;
  /** When a snapshot with memory was restored or copied, or when a node last corrected its timestamps. */
  forkedAtMs: number | undefined;
  /** The time up to which a partner had confirmed the forked node's changes, according to that node's disk. */
  agreedAtForkMicros = Number.POSITIVE_INFINITY;
  /** The time at which the last `heal` began. */
  rightSinceMs = 0;
  /** Whether any version vector had rows from a lost history when the last `heal` began. */
  hasForkWitness = false;
  /** The current `max_clock_skew` of all nodes. */
  clockSkewMaxMs: number = SETTINGS.clockSkewMaxMs;
  /** The domain that the first node founded and the others joined. */
  domain: DomainUuid | undefined;
  /** The application that follows each node's change feed, if any. */
  readonly followers = new Map<SimulatedNode, FeedFollower>();
  hasBooted = false;
  /** Callbacks for each start of a node's process. */
  readonly onStarted = new Map<SimulatedNode, () => void>();
  steps = 0;
  bytes = 0;
  turns = 0;
  #violation: Violation | undefined;
  #hasLoss = false;

  constructor({ plan, schema, kinds, workload, siteWrites }: WorldOptions) {
    this.plan = plan;
    this.schema = schema;
    this.kinds = kinds;
    this.workload = workload;
    this.siteWrites = siteWrites;
    this.edges = [...plan.edges];
    this.network = new Network({
      time: this.time,
      trace: this.trace,
      seed: plan.seed,
      latencyMs: plan.latencyMs,
      deadlines: SETTINGS.deadlines,
      listenerAt: (index) => this.nodes[index]?.process,
      onFault: (fault) => this.count(fault),
      onFrame: (to, bytes) => {
        this.bytes += bytes;
        this.trace.note(to);
      },
      onUnrefused: (at, partner) =>
        this.violate("hostile-frame", `node ${at} accepted a hostile frame from ${partner}`),
    });
    this.observer = new Observer(this);
    for (let index = 0; index < plan.nodes; index += 1) this.addNode();
  }

  addNode(image?: DiskImage): SimulatedNode {
    const node = new SimulatedNode(this.nodes.length, this.schema, this.#nodeContext(), image);
    this.nodes.push(node);
    return node;
  }

  /** Adds a machine that has the disk, the index and the origin of a site. */
  addSiteCopy(original: SimulatedNode): SimulatedNode {
    // Another seed keeps the two machines from generating the same UUIDs.
    const seed = SeededRandom.of(this.plan.seed, 21, this.counts.get("site-cloned") ?? 0).word();
    const copy = new SimulatedNode(
      original.index,
      original.schema,
      { ...this.#nodeContext(), seed },
      original.disk.image(),
    );
    this.siteCopies.set(original, copy);
    return copy;
  }

  /** Switches the copy of a site off permanently. Writes that it has not sent are lost. */
  scrapSiteCopy(original: SimulatedNode, copy: SimulatedNode): void {
    if (this.siteCopies.get(original) !== copy) return;
    this.siteCopies.delete(original);
    copy.end({ unsynced: "lost", isSilent: false, downMs: undefined });
    this.siteWrites?.ledger.noteLoss(this.survivingStates());
  }

  /** Whether this run may lose acknowledged writes together with the only disk that has them. */
  get mayLoseWrites(): boolean {
    const { counts, history, plan } = this;
    return (
      history.hasForks || counts.has("refreshed-by-operator") || LOSING.some((kind) => (plan.faults[kind] ?? 0) > 0)
    );
  }

  /** Makes the counter ledger start again from the surviving disks at the end of this step. */
  noteLoss(): void {
    this.#hasLoss = true;
  }

  /** Returns the content of each disk from which changes can still reach the other nodes. */
  survivingStates(): EntryState[][] {
    return this.#sources.map(({ disk }) => storedStates(disk));
  }

  get #sources(): readonly SimulatedNode[] {
    return this.nodes.filter((node) => node.index !== this.plan.pullOnly && this.isInDomain(node));
  }

  /** Whether the run has one of the simulator's own schemas and workloads, instead of those of an application. */
  get hasOwnWorkload(): boolean {
    return this.siteWrites !== undefined || (this.workload === defaultWorkload && this.schema === DEFAULT_SCHEMA);
  }

  #nodeContext(): NodeContext {
    return {
      seed: this.plan.seed,
      time: this.time,
      trace: this.trace,
      network: () => this.network,
      isCaller: (at) => this.isCaller(at),
      onCalled: () => this.count("called"),
      syncMsMax: this.plan.syncMsMax,
      slowReads: this.plan.slowReads,
      kinds: this.kinds,
      replicaOptions: () => ({
        pollIntervalMs: SETTINGS.pollIntervalMs,
        switchAfterMs: SETTINGS.switchAfterMs,
        area: this.plan.sites && "area",
        history: this.plan.history,
        clockSkewMaxMs: this.clockSkewMaxMs,
        changelogMaxAgeMs: this.plan.changelogMaxAgeMs,
        limits: { ...DEFAULT_LIMITS, entryBytesMax: this.plan.entryBytesMax ?? DEFAULT_LIMITS.entryBytesMax },
        chunk: { entriesMax: this.plan.chunkEntriesMax, bytesMax: SETTINGS.chunkBytesMax },
      }),
      onStarted: (started) => {
        this.observer.started(started);
        this.onStarted.get(started)?.();
      },
      onEnded: (ended) => {
        this.history.processEnded(ended.index);
        this.trace.say(this.time.nowMs, `node ${ended.index} is down`);
      },
      onHealed: (...healed) => this.#healed(...healed),
      onRestamped: (server, afterMicros) => this.restamped(server, afterMicros),
      onRejoin: () => this.count("rejoined"),
      onRollbackDetected: (at) => this.#rollbackDetected(at),
      onDiskFault: (at, fault) => {
        this.count(fault);
        if (fault === "write-error") this.#restartSoon(at);
      },
    };
  }

  node(index: number): SimulatedNode {
    return this.nodes[index % this.nodes.length] as SimulatedNode;
  }

  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  say(line: string): void {
    this.trace.say(this.time.nowMs, line);
  }

  /** Records a violation. Only the first violation of a run is kept. */
  violate(checker: Checker, message: string, cause?: unknown): void {
    if (this.#violation) return;
    for (const line of historyOf(message, this.history).slice(-40)) this.say(line);
    this.#violation = new Violation(checker, message, { cause });
  }

  fail(checker: Checker, message: string): never {
    this.violate(checker, message);
    throw this.#violation;
  }

  /**
   * Reports a rejection of `work` as a violation, unless `mayReject` accepts the error, or the disk or the end of a
   * process caused it.
   */
  watch(what: string, work: Promise<unknown>, mayReject: (error: unknown) => boolean = () => false): void {
    work.catch((error: unknown) => {
      if (mayReject(error) || isOfDisk(error)) return;
      this.violate("unexpected-error", `${what}: ${messageOf(error)}`, error);
    });
  }

  /** Runs the next event and everything that it triggers immediately. */
  async step(): Promise<boolean> {
    if (!this.time.advance()) return false;
    await this.settle();
    return true;
  }

  async settle(): Promise<void> {
    await quiescence();
    this.steps += 1;
    for (const node of this.nodes) this.observer.observe(node);
    if (this.#hasLoss) {
      const disks = this.survivingStates();
      this.counters.recount(disks);
      this.products.noteLoss(this.#sources.filter(({ index }) => !this.isSite(index)).map(({ ruv }) => ruv));
      if (this.mayLoseWrites) this.siteWrites?.ledger.noteLoss(disks);
    }
    this.#hasLoss = false;
    if (this.#violation) throw this.#violation;
  }

  /** Runs events until `work` resolves or rejects. */
  async until<T>(work: Promise<T>, what: string, withinMs = 600_000): Promise<T> {
    let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
    work.then(
      (value) => {
        outcome = { value };
      },
      (error: unknown) => {
        outcome = { error };
      },
    );
    await this.settle();
    const untilMs = this.time.nowMs + withinMs;
    while (outcome === undefined) {
      const isLate = (this.time.nextAtMs() ?? Number.POSITIVE_INFINITY) > untilMs;
      if (isLate || !(await this.step())) throw new Violation("stuck", `${what} did not finish`);
    }
    if ("error" in outcome) throw outcome.error;
    return outcome.value;
  }

  async pass(ms: number, isEnough: () => boolean = () => false): Promise<void> {
    const untilMs = this.time.nowMs + ms;
    while (!isEnough() && (this.time.nextAtMs() ?? Number.POSITIVE_INFINITY) <= untilMs) await this.step();
    if (!isEnough()) this.time.nowMs = Math.max(this.time.nowMs, untilMs);
  }

  link({ from, to, pulls }: Edge): void {
    const [left, right] = [this.node(from), this.node(to)];
    left.partners.set(
      to,
      this.partner(left, right, pulls === "both" ? "mutual-pull" : pulls === "from" ? "pull" : "allow-pull"),
    );
    right.partners.set(
      from,
      this.partner(right, left, pulls === "both" ? "mutual-pull" : pulls === "to" ? "pull" : "allow-pull"),
    );
  }

  unlink({ from, to }: Edge): void {
    this.node(from).partners.delete(to);
    this.node(to).partners.delete(from);
  }

  /** Every schema that a node may have used. */
  get schemas(): readonly Schema[] {
    return this.counts.has("schema-change") ? [this.schema, NEXT_SCHEMA] : [this.schema];
  }

  /**
   * Returns whether `node` belongs to this domain, rather than to a new domain that it started on an empty disk. For a
   * node that is down, the last known domain is used.
   */
  isInDomain({ domain }: SimulatedNode): boolean {
    return domain === undefined || domain === this.domain;
  }

  get running(): readonly Replica[] {
    return this.nodes.flatMap(({ replica }) => (replica ? [replica] : []));
  }

  /**
   * Returns whether the node is outbound-only. While the cluster boots, every node is reachable, because the nodes join
   * one after another.
   */
  isCaller(index: number): boolean {
    return this.hasBooted && this.plan.callers?.includes(index) === true;
  }

  /**
   * Returns whether the node is a site. While the cluster boots, every node holds all data. A node becomes a site when
   * it meets a partner that treats it as one.
   */
  isSite(index: number): boolean {
    return this.hasBooted && this.plan.sites?.includes(index) === true;
  }

  /** Returns the options with which `from` is configured to reach its partner `to`. */
  partner(from: SimulatedNode, to: SimulatedNode, type: PartnerOptions["type"]): PartnerOptions {
    return {
      origin: to.origin,
      type,
      automaticRefresh: this.plan.automaticRefresh[from.index] ?? true,
      calls: this.isCaller(to.index),
      site: this.isSite(to.index) ? this.siteWrites?.rights.of(to.index) : undefined,
      connect: (signal) => {
        const { process } = from;
        if (process === undefined) return new Promise(() => undefined);
        if (this.isCaller(to.index)) return this.#nextCall(process, to.origin, signal);
        return this.network.connect(process, to.index, to.origin, signal);
      },
    };
  }

  async #nextCall({ calls, clock }: NodeProcess, origin: string, signal: AbortSignal): Promise<Channel> {
    const found = new AbortController();
    const deadline = new AbortController();
    void clock.sleep(SETTINGS.deadlines.handshakeMs, found.signal).then(() => deadline.abort());
    try {
      return await calls.next(origin, AbortSignal.any([signal, deadline.signal]));
    } finally {
      found.abort();
    }
  }

  /** Restarts a node whose disk failed. Throws any other error. */
  failedDisk(node: SimulatedNode, error: unknown): void {
    if (!isOfDisk(error)) throw error;
    this.#restartSoon(node);
  }

  /**
   * Records that changes were given new timestamps. The history knows the changes by their old IDs, so it treats the
   * new IDs as a fork.
   */
  restamped(server: ServerUuid, afterMicros: number): void {
    this.history.fork(server, afterMicros);
    this.forkedAtMs = this.time.nowMs;
    this.count("restamped");
  }

  #healed(server: ServerUuid, afterMicros: number, origin: string): void {
    const witness = this.nodes.find((node) => node.origin === origin)?.ruv ?? new Map();
    const knownMicros = Math.max(afterMicros, this.agreedAtForkMicros);
    for (const change of forgottenRemovals(this.history, { server, knownMicros, witness })) {
      change.mayBeMissing = true;
      this.count("removal-forgotten");
    }
  }

  #rollbackDetected({ index }: SimulatedNode): void {
    this.count("rollback-detected");
    if (["disk-rolled-back", "disk-cloned", "restore"].some((fault) => this.counts.has(fault))) return;
    this.violate("unexpected-error", `Node ${index} reported a rollback, but no disk was rolled back or copied.`);
  }

  #restartSoon(node: SimulatedNode): void {
    const { process } = node;
    if (process) process.isGivenUp = true;
    const [afterMs, downMs] = SETTINGS.failedDiskMs;
    this.time.after(afterMs, () => {
      if (process !== undefined && node.process === process) node.end({ unsynced: "lost", isSilent: false, downMs });
    });
  }
}

export const isOfDisk = (error: unknown): boolean =>
  error instanceof StorageError &&
  (error.code === "store_io" || error.code === "store_full" || error.code === "store_closed");
