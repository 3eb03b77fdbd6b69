/** Counts named events, for the summary of a campaign. */
export class Tally<Name extends string = string> {
  readonly counts = new Map<Name, number>();

  add(name: Name, count = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + count);
  }

  addAll(other: Tally<Name>): void {
    for (const [name, count] of other.counts) this.add(name, count);
  }
}
