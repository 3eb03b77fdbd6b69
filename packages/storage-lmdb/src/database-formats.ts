import type { Current } from "./current-file.js";
import { detectChecksums } from "./row-format.js";

/** The parts of an open directory that determine the formats of its databases. */
export interface FormatSources {
  current(): Current | undefined;
  names(): Promise<readonly string[]>;
  fileOf(name: string): string;
}

/**
 * Decides which databases of a directory have row checksums. A new database gets the format of the directory, so that
 * a refresh or a compaction never prevents a downgrade unless checksums were enabled.
 */
export class DatabaseFormats {
  readonly #known = new Map<string, boolean>();
  #areChecksumsEnabled = false;

  constructor(private readonly directory: FormatSources) {}

  enableChecksums(): void {
    this.#areChecksumsEnabled = true;
  }

  /** Call this when a database is dropped, because a later database may have the same name. */
  forget(name: string): void {
    this.#known.delete(name);
  }

  /** Returns whether a database has checksums, or will have them once it is created. */
  async hasChecksums(name: string): Promise<boolean> {
    const hasChecksums = (await this.#ofExisting(name)) ?? (this.#areChecksumsEnabled || (await this.#ofDirectory()));
    this.#known.set(name, hasChecksums);
    return hasChecksums;
  }

  async #ofExisting(name: string): Promise<boolean | undefined> {
    const current = this.directory.current();
    const stated = current?.kind === "database" && current.name === name ? current.format === "checksums" : undefined;
    return this.#known.get(name) ?? (await detectChecksums(this.directory.fileOf(name), stated)) ?? stated;
  }

  async #ofDirectory(): Promise<boolean> {
    const current = this.directory.current();
    const names = current?.kind === "database" ? [current.name] : await this.directory.names();
    // A restore must be able to replace a database that cannot be read at all.
    const formats = await Promise.all(names.map((name) => this.#ofExisting(name).catch(() => undefined)));
    return formats.includes(true) || !formats.includes(false);
  }
}
