import { hash } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RejectionCode } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { onAbort } from "@concordat/replica/portable";
import { Device, FAULTS, type Fault } from "./device.js";
import { BASE, countEffects, HOUR_MS, type Sale } from "./ledger.js";
import { Mistake } from "./mistake.js";
import type { ListedEntry, ProgramOptions } from "./program.js";
import { type Backup, FORBIDDEN_PRICE, ShopNode } from "./shop-node.js";

const RANDOM_STEPS = 50;

/** A counter is a safe integer, so it has 26 digits. This many products have a digit for every transaction. */
const PRODUCTS = 4;

/** A node holds back a transaction for up to five minutes, while it waits for the other device. */
const HOLD_MS = 301_000;

/** What a transaction does besides its sale. */
type Variant = "plain" | "forbidden" | "rename" | "expect" | "edit" | "delete";

export interface HistoryResult {
  readonly seed: number;
  readonly transactions: number;
  readonly rejections: number;
  readonly restores: number;
  /** The number of expired transactions that a restore has lost, and that the node has reported. */
  readonly inGaps: number;
  /** What the client did wrong, and the latest events before that. */
  readonly failure?: { readonly message: string; readonly events: readonly string[] };
}

const SHOWN_EVENTS = 8;

/** Runs the tested program on two devices, through the history that `seed` determines. */
export const runHistory = async (seed: number, options: ProgramOptions): Promise<HistoryResult> => {
  const node = new ShopNode(options.trace);
  // The first name tests the encoding of the JSON from which UUIDs are derived.
  const devices = [new Device("zoë", node, options), new Device("kiosk", node, options)] as const;
  const history = new History(seed, node, devices, options.trace);
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-client-"));
  const closeDevices = (): Promise<unknown> => Promise.all(devices.map((device) => device.close()));
  const release = onAbort(options.signal, closeDevices);
  try {
    await node.start();
    for (const device of devices) await device.connect(await mkdtemp(join(directory, "device-")));
    await history.run();
    return history.summarize();
  } catch (thrown) {
    const error = devices[0].error ?? devices[1].error ?? thrown;
    if (!(error instanceof Mistake)) throw error;
    return { ...history.summarize(), failure: { message: error.message, events: history.events.slice(-SHOWN_EVENTS) } };
  } finally {
    release();
    await closeDevices();
    await node.db?.close();
    await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  }
};

/** Plays fixed scenes, so that every history has each kind of incident, and random steps between them. */
class History {
  readonly events: string[] = [];
  readonly #products: Uuid[] = [];
  readonly #backups: Backup[] = [];
  #draws = 0;
  #restores = 0;

  constructor(
    private readonly seed: number,
    private readonly node: ShopNode,
    private readonly devices: readonly [Device, Device],
    private readonly trace: (line: string) => void,
  ) {}

  async run(): Promise<void> {
    const { product } = this.node.db.kinds;
    for (let at = 0; at < PRODUCTS; at += 1)
      this.#products.push(await product.create({ area: "shop", label: `product ${at}`, title: "Tea", sold: 0 }));
    const moving = await product.create({ area: "annex", label: "moving product", sold: 0 });
    await this.#playCalls();
    await this.#playRestore(this.#pick(this.devices));
    const gapStep = this.#draw(RANDOM_STEPS);
    for (let step = 0; step < RANDOM_STEPS; step += 1) {
      if (step === gapStep) await this.#playGap(this.#pick(this.devices));
      await this.#playRandomStep(this.#pick(this.devices), moving);
    }
    await this.#settle();
  }

  summarize(): HistoryResult {
    const sales = this.devices.flatMap((device) => device.sales);
    return {
      seed: this.seed,
      transactions: sales.length,
      rejections: sales.filter(({ rejection }) => rejection).length,
      restores: this.#restores,
      inGaps: sales.filter(({ isInGap }) => isInGap).length,
    };
  }

  /** Tries each call without any failures, so that its outcome is certain. */
  async #playCalls(): Promise<void> {
    const [first, second] = this.devices;
    await this.#settle();
    const outcomes = new Map<Sale, RejectionCode | undefined>();
    for (const variant of ["plain", "edit", "rename", "rename", "expect", "delete"] as const)
      outcomes.set(await this.#write(first, variant), undefined);
    outcomes.set(await this.#write(first, "forbidden"), "not_allowed");
    for (const variant of ["expect", "rename"] as const)
      outcomes.set(await this.#write(second, variant), "version_mismatch");
    await this.#settle();
    const describe = (code: RejectionCode | undefined): string => (code ? `rejected with ${code}` : "applied");
    for (const [{ label, rejection }, expected] of outcomes) {
      if (rejection === expected) continue;
      const advice =
        rejection === "not_allowed"
          ? "Check the UUID of a new entry against the test vector."
          : 'Send every call as an operation, with the visible value in the "seen" of each change. ' +
            "If a deletion is checked, compare its hash with the test vector.";
      throw new Mistake(
        `The transaction of ${label} should be ${describe(expected)}, but was ${describe(rejection)}. ${advice}`,
      );
    }
  }

  async #playRestore(device: Device): Promise<void> {
    await this.#backUp();
    for (const type of ["lost response", "lost request", "kill"] as const) {
      await this.#write(device, "plain");
      await this.#sync(device, { type });
    }
    await this.#sync(device);
    await this.#restore();
    await this.#write(device, "plain");
    await this.#settle();
  }

  /** Restores a backup that is over six days old. The second restore finds the client with a new ID. */
  async #playGap(device: Device): Promise<void> {
    await this.#backUp();
    for (const hours of [7 * 24, 1]) {
      await this.#write(device, "plain");
      await this.#settle();
      await this.#wait(hours);
    }
    for (const _restore of [1, 2]) {
      await this.#restore();
      await this.#write(device, "plain");
      if (this.#pick([true, false])) await this.#sync(device, this.#pickFault());
      await this.#settle();
    }
  }

  async #playRandomStep(device: Device, moving: Uuid): Promise<void> {
    const step = this.#pick(["write", "write", "sync", "fault", "fault", "incident", "incident"]);
    if (step === "write" || step === "fault")
      await this.#write(device, this.#pick(["plain", "plain", "forbidden", "rename", "expect", "edit", "delete"]));
    if (step === "sync" || step === "fault") await this.#sync(device, step === "fault" ? this.#pickFault() : undefined);
    if (step !== "incident") return;
    const incidents: (() => unknown)[] = [
      () => this.#backUp(),
      () => this.#restore(1 + this.#draw(this.#backups.length)),
      () => this.#wait(this.#pick([5, 5 * 24, 8 * 24])),
      () => device.deliverLate(),
      () => {
        this.#record(`The program of ${device.user} is killed.`);
        return device.program.kill();
      },
      () => {
        this.#record("The node restarts.");
        return this.node.restart();
      },
      () => {
        const area = this.#pick(["shop", "annex", "office"]);
        this.#record(`A product moves to the area "${area}".`);
        return this.node.db.kinds.product.modify(moving, { area });
      },
      () => {
        this.node.areas = this.node.areas.length > 1 ? ["shop"] : ["shop", "annex"];
        this.#record(`The users' areas become ${this.node.areas.join(" and ")}.`);
      },
    ];
    await this.#pick(incidents)();
  }

  async #write(device: Device, variant: Variant): Promise<Sale> {
    const index = this.summarize().transactions;
    const [label, product] = [`sale ${index + 1}`, this.#products[index % PRODUCTS] as Uuid];
    const amount = BASE ** Math.floor(index / PRODUCTS);
    const price = variant === "forbidden" ? FORBIDDEN_PRICE : this.#pick([2, 4.5, 300, -70_000]);
    const extra = this.#planExtraCall(variant, await device.listEntries(), `Thé "${index + 1}"`);
    this.#record(`${device.user} queues ${label}${variant === "plain" ? "" : ` (${variant})`}.`);
    const calls = [
      ...(extra ? [extra] : []),
      { call: "create", kind: "sale", values: { area: "shop", label, price } },
      { call: "increment", kind: "product", uuid: product, attribute: "sold", amount },
    ];
    const { uuid } = await device.program.call("transact", { calls });
    const sale = { label, uuid, product, amount, mayDepend: extra !== undefined };
    device.sales.push(sale);
    const visible = await device.listEntries();
    const find = (wanted: string): ListedEntry | undefined => visible.find((entry) => entry.uuid === wanted);
    const showsExtra =
      !extra || (extra.values ? find(extra.uuid)?.attributes.title === extra.values.title : !find(extra.uuid));
    if (showsExtra && find(uuid)?.attributes.price === price && countEffects(sale, visible) === 1) return sale;
    throw new Mistake(
      `The client does not show all writes of ${label}. Add queued transactions to the visible entries.`,
    );
  }

  #planExtraCall(variant: Variant, visible: readonly ListedEntry[], title: string): ExtraCall | undefined {
    const product = { kind: "product", uuid: this.#products[0] as Uuid };
    const seen = visible.find(({ uuid }) => uuid === product.uuid)?.attributes.title;
    if (variant === "rename") return { call: "modify", ...product, values: { title } };
    if (variant === "expect") return { call: "expect", ...product, values: { title: seen } };
    if (variant !== "edit" && variant !== "delete") return undefined;
    // The client chooses the UUIDs and the order of its entries, so the choice must not depend on them.
    const shown = new Set(visible.map(({ uuid }) => uuid));
    const recent = this.devices.flatMap(({ sales }) => sales.filter(({ uuid }) => shown.has(uuid)).slice(-2));
    if (recent.length === 0) return undefined;
    const sale = { kind: "sale", uuid: this.#pick(recent).uuid };
    return variant === "edit" ? { call: "modify", ...sale, values: { title } } : { call: "delete", ...sale };
  }

  #sync(device: Device, fault?: Fault): Promise<boolean> {
    this.#record(`${device.user} syncs${fault ? ` (${fault.type})` : ""}.`);
    return device.sync(fault);
  }

  /** Syncs without faults until both devices have sent everything. */
  async #settle(): Promise<void> {
    for (let round = 0; round < 5; round += 1) {
      const results = [await this.#sync(this.devices[0]), await this.#sync(this.devices[1])];
      if (!results.includes(false)) return;
      this.node.nowMs += HOLD_MS;
    }
    throw new Mistake("The client's queue is stuck, although the network works. The trace shows the node's answers.");
  }

  async #backUp(): Promise<void> {
    this.#record(`The node makes backup ${this.#backups.length + 1}.`);
    this.#backups.push(await this.node.backUp());
  }

  /** Restores a backup, and discards the later backups. */
  async #restore(number = this.#backups.length): Promise<void> {
    this.#record(`The node is restored from backup ${number}.`);
    this.#backups.length = number;
    this.#restores += 1;
    await this.node.restore(this.#backups.at(-1) as Backup);
  }

  async #wait(hours: number): Promise<void> {
    for (const device of this.devices) await device.deliverLate();
    this.#record(`The node's clock advances by ${hours} h.`);
    this.node.nowMs += hours * HOUR_MS;
    await outcomeOf(this.node.db.purge());
  }

  #record(event: string): void {
    this.node.nowMs += 1_000;
    this.events.push(event);
    this.trace(event);
  }

  #pickFault(): Fault {
    return { type: this.#pick(FAULTS), at: this.#pick([undefined, undefined, undefined, 2, 3, 4]) };
  }

  #pick<const T>(choices: readonly T[]): T {
    return choices[this.#draw(choices.length)] as T;
  }

  /** Returns the seed's next integer from 0 to `bound` minus one. */
  #draw(bound: number): number {
    this.#draws += 1;
    return hash("sha256", `${this.seed} ${this.#draws}`, "buffer").readUInt32BE() % bound;
  }
}

interface ExtraCall {
  readonly call: "delete" | "expect" | "modify";
  readonly kind: string;
  readonly uuid: string;
  readonly values?: { readonly title: unknown };
}
