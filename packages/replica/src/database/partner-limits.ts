import type { Operation } from "@concordat/storage";
import { jsonRow } from "./meta.js";

export const PARTNER_LIMITS = jsonRow<readonly (readonly [origin: string, serversMax: number])[]>("partner-limits");

/**
 * Remembers the partners that support fewer servers in a version vector than this node does. The limits are stored,
 * because a node chooses its writer UUID at startup, before any partner has connected.
 */
export class PartnerLimits {
  readonly #serversMax: Map<string, number>;
  #isStored = true;

  constructor(stored: readonly (readonly [origin: string, serversMax: number])[] = []) {
    this.#serversMax = new Map(stored);
  }

  /** Returns the lowest limit and the partner that has it, or `undefined` if no partner has a lower limit. */
  get lowest(): { readonly origin: string; readonly serversMax: number } | undefined {
    const [first] = [...this.#serversMax].sort(([, one], [, other]) => one - other);
    return first && { origin: first[0], serversMax: first[1] };
  }

  /** Records the limit of a partner. `undefined` means that the partner supports as many servers as this node. */
  observe(origin: string, serversMax: number | undefined): void {
    if (this.#serversMax.get(origin) === serversMax) return;
    if (serversMax === undefined) this.#serversMax.delete(origin);
    else this.#serversMax.set(origin, serversMax);
    this.#isStored = false;
  }

  /** Forgets the limit of every origin for which `isKept` returns false. */
  forget(isKept: (origin: string) => boolean): void {
    for (const origin of this.#serversMax.keys()) if (!isKept(origin)) this.observe(origin, undefined);
  }

  takeOperations(): Operation[] {
    if (this.#isStored) return [];
    this.#isStored = true;
    return [PARTNER_LIMITS.write(this.#serversMax.size === 0 ? undefined : [...this.#serversMax])];
  }
}
