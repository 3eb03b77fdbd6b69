/** A set of UUIDs or other strings, stored as 64-bit hashes. A `Set` would use ten times as much memory. */
export class SeenUuids {
  #table = new Int32Array(2_048);
  #size = 0;

  /** Adds a UUID, and returns whether it was already present. */
  add(uuid: string): boolean {
    return this.#find(uuid, true);
  }

  has(uuid: string): boolean {
    return this.#find(uuid, false);
  }

  #find(uuid: string, adds: boolean): boolean {
    let one = 0;
    let other = 0;
    for (let at = 0; at < uuid.length; at += 1) {
      one = Math.imul(one ^ uuid.charCodeAt(at) ^ (other >>> 13), 0x01000193);
      other = Math.imul(other ^ uuid.charCodeAt(at) ^ (one >>> 15), 0x85ebca6b);
    }
    if (this.#size * 3 > this.#table.length) {
      const full = this.#table;
      [this.#table, this.#size] = [new Int32Array(2 * full.length), 0];
      for (let at = 0; at < full.length; at += 2) if (full[at]) this.#put(full[at] as number, full[at + 1] as number);
    }
    return this.#put(one || 1, other, adds);
  }

  #put(one: number, other: number, adds = true): boolean {
    const table = this.#table;
    let at = 2 * ((other >>> 4) % (table.length / 2));
    for (; table[at] !== 0; at = (at + 2) % table.length) if (table[at] === one && table[at + 1] === other) return true;
    if (!adds) return false;
    table[at] = one;
    table[at + 1] = other;
    this.#size += 1;
    return false;
  }
}
