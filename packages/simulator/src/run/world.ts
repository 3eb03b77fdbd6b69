import type { DomainUuid, EntryState } from "@concordat/crdt";
import type { Kinds, Replica, Schema } from "@concordat/replica";
import { isIndexWithoutSpace, isOfDisk } from "../disk/disk-error.js";
import { storedStates } from "../disk/stored-states.js";
import { historyOf } from "../model/content-check.js";
import { CounterLedger } from "../model/counter-ledger.js";
import type { ExemptionName } from "../model/exemptions.js";
import { History } from "../model/history.js";
import { withoutPendingMoves } from "../model/pending-moves.js";
import { ProductLedger } from "../model/product-ledger.js";
import type { SiteWrites } from "../model/site-writes.js";
import { Network } from "../network/network.js";
import { messageOf, type SimulatedNode } from "../node/simulated-node.js";
import type { Plan } from "../schedule/plan.js";
import { LOSING } from "../schedule/site-plan.js";
import type { Edge } from "../schedule/topology.js";
import { quiescence } from "../system/event-loop.js";
import { type Checker, Violation } from "../violation.js";
import { DEFAULT_SCHEMA, defaultWorkload, NEXT_SCHEMA, type Workload } from "../workload.js";
import { Trace } from "../world/trace.js";
import { VirtualTime } from "../world/virtual-time.js";
import type { FeedFollower } from "./feed-follower.js";
import { Observer } from "./observer.js";
import { SETTINGS } from "./settings.js";

export interface WorldOptions {
  readonly plan: Plan;
  readonly schema: Schema;
  /** The kinds (collections) that each application version declares. */
  readonly kinds: readonly Kinds[];
  readonly workload: Workload;
  /** Defined only in runs with sites. */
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
  readonly counters = new CounterLedger(this.history);
  readonly products = new ProductLedger(this.history);
  /** The running clones of sites, keyed by the original site. Clones are not in `nodes`, because they are temporary. */
  readonly siteCopies = new Map<SimulatedNode, SimulatedNode>();
  readonly network: Network;
  readonly nodes: SimulatedNode[] = [];
  readonly edges: Edge[];
  /** How often each fault was triggered. */
  readonly counts = new Map<string, number>();
  readonly observer: Observer;
  /** The time up to which a partner had confirmed the forked node's changes, according to that node's disk. */
  agreedAtForkMicros = Number.POSITIVE_INFINITY;
  /** The current `max_clock_skew` of all nodes. */
  clockSkewMaxMs: number = SETTINGS.clockSkewMaxMs;
  /** The domain that the first node created and the other nodes joined. */
  domain: DomainUuid | undefined;
  /** The application that follows each node's change feed, if any. */
  readonly followers = new Map<SimulatedNode, FeedFollower>();
  hasBooted = false;
  /**
   * Whether the run's final fault scenario (its incident) has begun, after which the sites must recover without an
   * operator.
   */
  isUnattended = false;
  /** Callbacks that run each time a node's process starts. */
  readonly onStarted = new Map<SimulatedNode, () => void>();
  /** The latest time that any node's clock has shown, in microseconds. */
  latestClockMicros = 0;
  steps = 0;
  bytes = 0;
  turns = 0;
  #violation: Violation | undefined;
  #hasLoss = false;
  /** The entries that were on the disks of the hubs that were lost in this step. */
  #lostAtHubs: readonly EntryState[] = [];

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
  }

  /** Whether this run may lose acknowledged writes together with the only disk that has them. */
  get mayLoseWrites(): boolean {
    const { counts, history, plan } = this;
    const hasLosingFaults = LOSING.some((kind) => (plan.faults[kind] ?? 0) > 0);
    return history.hasForks || hasLosingFaults || counts.has("refreshed-by-operator") || counts.has("rebuild");
  }

  /** The entries for which a faulty site has sent a forgery that no hub can detect. */
  get forgedEntries(): ReadonlySet<string> {
    return this.history.exemptions.subjectsOf("forgery-undetectable");
  }

  /** Rebuilds the counter ledger from the surviving disks at the end of this step. */
  noteLoss(node: SimulatedNode): void {
    this.#hasLoss = true;
    if (this.siteWrites && !this.isSite(node.index))
      this.#lostAtHubs = [...this.#lostAtHubs, ...storedStates(node.disk)];
  }

  /** Returns the content of each disk from which changes can still reach the other nodes. */
  survivingStates(): EntryState[][] {
    return this.#sources.map(({ disk, index }) =>
      this.isSite(index) ? withoutPendingMoves(storedStates(disk), this.#lostAtHubs) : storedStates(disk),
    );
  }

  get #sources(): readonly SimulatedNode[] {
    return this.nodes.filter((node) => node.index !== this.plan.pullOnly && this.isInDomain(node));
  }

  /** Whether the run uses a built-in schema and workload, instead of an application's schema and workload. */
  get hasOwnWorkload(): boolean {
    return this.siteWrites !== undefined || (this.workload === defaultWorkload && this.schema === DEFAULT_SCHEMA);
  }

  node(index: number): SimulatedNode {
    return this.nodes[index % this.nodes.length] as SimulatedNode;
  }

  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  /** Counts an exemption for `subject`, and returns true. */
  exempt(name: ExemptionName, subject: string): true {
    return this.history.exemptions.grant(name, subject);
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
   * Reports a rejection of `work` as a violation, unless `mayReject` accepts the error, or a disk fault or a process
   * exit caused the error.
   */
  watch(what: string, work: Promise<unknown>, mayReject: (error: unknown) => boolean = () => false): void {
    work.catch((error: unknown) => {
      if (mayReject(error) || isOfDisk(error) || isIndexWithoutSpace(error)) return;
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
    const isForged = this.plan.faultySite && this.forgedEntries.size > 0;
    for (const node of this.nodes) {
      // A forged author makes nodes heal forks that never happened, which the observer would report.
      if (!isForged) this.observer.observe(node);
      this.latestClockMicros = Math.max(this.latestClockMicros, node.clock.wallMicros());
    }
    if (this.#hasLoss) {
      const disks = this.survivingStates();
      this.counters.recount(disks);
      this.products.noteLoss(this.#sources.filter(({ index }) => !this.isSite(index)).map(({ ruv }) => ruv));
      if (this.mayLoseWrites) this.siteWrites?.ledger.noteLoss(disks);
    }
    this.#hasLoss = false;
    this.#lostAtHubs = [];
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
   * it connects to a partner that is configured to treat it as a site.
   */
  isSite(index: number): boolean {
    return this.hasBooted && this.plan.sites?.includes(index) === true;
  }
}
