import { stat } from "node:fs/promises";
import type { Format } from "./current-file.js";
import { detectChecksums, hasForeignFreeList } from "./file-format.js";
import { isLayoutKnown } from "./page-layout.js";

/** The parts of an open directory that determine the formats of its databases. */
export interface FormatSources {
  /** Returns the format that CURRENT states, if CURRENT names the database. */
  statedFormat(name: string): Format | undefined;
  fileOf(name: string): string;
}

/**
 * Tells which databases of a directory must be converted. CURRENT describes only the current database, and the file
 * may have been replaced by hand, so the content of a file counts too.
 */
export class DatabaseFormats {
  /** The databases that are known to have this version's format. */
  readonly #converted = new Set<string>();

  constructor(private readonly directory: FormatSources) {}

  observeConverted(name: string): void {
    this.#converted.add(name);
  }

  /** Call this when a database is dropped, because a later database may have the same name. */
  forget(name: string): void {
    this.#converted.delete(name);
  }

  /** Returns the format that CURRENT can state for a database. */
  formatOf(name: string): Format {
    return this.#converted.has(name) || this.directory.statedFormat(name) === "converted" ? "converted" : "converting";
  }

  /** Returns whether a closed database must be copied before it is written to. */
  async needsConversion(name: string): Promise<boolean> {
    const [file, stated] = [this.directory.fileOf(name), this.directory.statedFormat(name)];
    if (this.#converted.has(name) || (await stat(file)).size === 0) return false;
    if ((stated !== undefined && stated !== "converted") || !(await this.hasChecksums(name))) return true;
    return isLayoutKnown() ? hasForeignFreeList(file) : stated === undefined;
  }

  /** Returns whether the rows of a closed database have checksums. */
  async hasChecksums(name: string): Promise<boolean> {
    if (this.#converted.has(name)) return true;
    const stated = this.directory.statedFormat(name);
    const areExpected = stated === "checksums" || stated === "converted";
    return (await detectChecksums(this.directory.fileOf(name), areExpected)) ?? true;
  }
}
