import { CommandError } from "../errors/command-error.js";
import { EXIT_CODE } from "../errors/exit-code.js";

/** Converts the content of a file from one format to the next. */
export type Migration = (older: unknown) => unknown;

/**
 * The migrations of the JSON files that a node keeps beside its database. A file names its `format`; without one it has
 * format 1. To change a format, add a migration here and write the next number.
 */
const MIGRATIONS = {
  token: [],
  learnedCertificates: [],
  membership: [],
  sites: [],
  backups: [],
  importJournal: [],
  importRecord: [],
} as const satisfies Readonly<Record<string, readonly Migration[]>>;

export type StoredKind = keyof typeof MIGRATIONS;

export type StoredContent =
  | { readonly kind: "readable"; readonly content: unknown }
  /** Written by a newer version. */
  | { readonly kind: "newer"; readonly format: number; readonly formatMax: number };

/** Migrates `stored` to the current format. */
export const migrated = (stored: unknown, migrations: readonly Migration[]): StoredContent => {
  const formatMax = migrations.length + 1;
  const { format = 1 } = Object(stored);
  if (format > formatMax) return { kind: "newer", format, formatMax };
  const missing = migrations.slice(format - 1);
  return { kind: "readable", content: missing.reduce((content, migrate) => migrate(content), stored) };
};

/** Migrates the content of the file at `path`; the caller validates it. @throws CommandError `newer_format` */
export const readableContent = (stored: unknown, kind: StoredKind, path: string): unknown => {
  const outcome = migrated(stored, MIGRATIONS[kind]);
  if (outcome.kind === "readable") return outcome.content;
  const { format, formatMax } = outcome;
  throw new CommandError(
    `a newer version has written ${path}: it has format ${format}, and this version reads up to ${formatMax}`,
    {
      // A restart does not help.
      exitCode: EXIT_CODE.badConfiguration,
      code: "newer_format",
      remedy: "run the version that wrote it; nothing was changed",
    },
  );
};
