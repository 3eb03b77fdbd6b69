import { OrderedTree } from "@concordat/storage";

/** A snapshot of a disk. Images are cheap, because the trees share their unchanged parts. */
export interface DiskImage {
  readonly databases: ReadonlyMap<string, OrderedTree>;
  readonly current: string | undefined;
}

const EMPTY: DiskImage = { databases: new Map(), current: undefined };

/** The data that survives a power loss. */
export class Disk {
  readonly databases: Map<string, OrderedTree>;
  current: string | undefined;

  constructor({ databases, current }: DiskImage = EMPTY) {
    this.databases = new Map(databases);
    this.current = current;
  }

  image(): DiskImage {
    return { databases: new Map(this.databases), current: this.current };
  }

  tree(name: string): OrderedTree {
    return this.databases.get(name) ?? OrderedTree.empty;
  }
}
