import type { EntryState } from "@concordat/crdt";
import { readValue } from "@concordat/protocol";
import type { Attributes, Entry } from "@concordat/replica";
import type { ExemptionName, Exemptions } from "./exemptions.js";

/** Records the writes to the stock entries of a run with sites. A stock entry is identified by its area and its SKU. */
export class StockLedger {
  /** The labels that writers have tried to set, by key. */
  readonly #labels = new Map<string, Set<unknown>>();
  /** The keys whose write was acknowledged, and that must therefore exist. */
  readonly #acknowledged = new Set<string>();
  readonly #excused = new Map<string, ExemptionName>();

  get size(): number {
    return this.#acknowledged.size;
  }

  /** Records that `write` saves `rows` in `area`. */
  async saved(area: string, rows: readonly Readonly<Record<string, unknown>>[], write: () => unknown): Promise<void> {
    for (const { label, sku } of rows) {
      const key = keyOf(area, sku);
      this.#labels.set(key, (this.#labels.get(key) ?? new Set()).add(label));
    }
    await write();
    for (const { sku } of rows) this.#acknowledged.add(keyOf(area, sku));
  }

  /** Allows a key to be missing if none of the `surviving` states holds it. */
  noteLoss(surviving: readonly EntryState[]): void {
    const keys = new Set(surviving.filter(({ kind }) => kind === "live").map(storedKeyOf));
    for (const key of this.#labels.keys()) if (!keys.has(key)) this.#excused.set(key, "write-lost");
  }

  /** Allows the stock entries among `states` to be missing. */
  excuse(states: readonly EntryState[], exemption: ExemptionName): void {
    for (const state of states) this.#excused.set(storedKeyOf(state), exemption);
  }

  /** Describes an acknowledged key that is missing from a full node's final `entries`. */
  lostIn(entries: readonly Entry[], exemptions: Exemptions): string | undefined {
    const present = new Set(entries.map(({ attributes: { area, sku } }) => keyOf(area, sku)));
    for (const key of this.#acknowledged) {
      if (present.has(key)) continue;
      const exemption = this.#excused.get(key);
      if (exemption === undefined) return `The stock entry "${key}" is missing.`;
      exemptions.grant(exemption, key);
    }
    return undefined;
  }

  /** Describes a stock entry with a value that nobody wrote for its key. */
  inventedIn(uuid: string, attributes: Attributes): string | undefined {
    const { area, kind, label, sku } = attributes;
    const labels = this.#labels.get(keyOf(area, sku));
    if (kind === "stock" && labels && (label === undefined || labels.has(label))) return undefined;
    return `The stock entry ${uuid} has a value that nobody wrote: ${JSON.stringify(attributes)}.`;
  }
}

const keyOf = (area: unknown, sku: unknown): string => `${area} ${sku}`;

const storedKeyOf = ({ attributes }: EntryState): string => {
  const [area, sku] = ["area", "sku"].map((name) => attributes.get(name)?.register?.value);
  return keyOf(area && readValue(area), sku && readValue(sku));
};
