import type { FaultPlan, StorageOperation } from "./fault-plan.js";
import { StorageError } from "./storage-error.js";

/** Applies a fault plan to calls, and tracks whether the power is on. */
export class FaultInjector {
  readonly #counts = new Map<StorageOperation, number>();
  #power: "on" | "off" | "off_but_applied" = "on";

  constructor(private readonly plan: FaultPlan) {}

  /**
   * Consults the plan for a call, and throws the planned error. If the fault is a power loss with `applied` set, the
   * call still runs.
   */
  begin(operation: StorageOperation, database: string): void {
    this.assertPower();
    const index = this.#counts.get(operation) ?? 0;
    this.#counts.set(operation, index + 1);
    const fault = this.plan({ operation, database, index });
    if (fault === undefined) return;
    if (fault.kind === "error")
      throw new StorageError(fault.code, `Injected fault in ${operation} call ${index} on database ${database}.`);
    this.#power = fault.applied ? "off_but_applied" : "off";
    if (!fault.applied) throw powerLoss();
  }

  /** Runs a call after `begin`. Rejects if the power is off when the call ends, even if the call took effect. */
  async finish<Result>(call: () => Promise<Result>): Promise<Result> {
    if (this.#power === "off") throw powerLoss();
    const result = await call();
    this.assertPower();
    return result;
  }

  async run<Result>(operation: StorageOperation, database: string, call: () => Promise<Result>): Promise<Result> {
    this.begin(operation, database);
    return this.finish(call);
  }

  cutPower(): void {
    if (this.#power === "on") this.#power = "off";
  }

  assertPower(): void {
    if (this.#power !== "on") throw powerLoss();
  }
}

const powerLoss = (): StorageError =>
  new StorageError("store_io", "Simulated power loss. Open the inner storage again to continue.", { isFinal: true });
