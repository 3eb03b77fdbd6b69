/** Tracks what conflict resolutions and reverts may have written. The history does not record their changes. */
export class Rewrites {
  /** The entries that may have been restored, copied or deleted as a whole. */
  readonly entries = new Set<string>();
  /** The entries that a revert may have written or deleted. */
  readonly reverted = new Set<string>();
  /** The entries whose deletion was confirmed, after which a purge removes the updates that lost to the deletion. */
  readonly confirmedDeletions = new Set<string>();
  /** The attributes that a node has reverted while its schema declared a counter, as the UUID and the name. */
  readonly revertedCounters = new Set<string>();
  readonly #attributes = new Map<string, Set<string>>();

  addAttribute(uuid: string, attribute: string): void {
    this.#attributes.set(uuid, (this.#attributes.get(uuid) ?? new Set<string>()).add(attribute));
  }

  hasAttribute(uuid: string, attribute: string): boolean {
    return this.#attributes.get(uuid)?.has(attribute) === true;
  }

  /** Returns whether any part of the entry may have been rewritten. */
  affects(uuid: string): boolean {
    return this.entries.has(uuid) || this.confirmedDeletions.has(uuid) || this.#attributes.has(uuid);
  }
}
