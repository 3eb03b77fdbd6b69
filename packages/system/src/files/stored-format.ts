import { CommandError } from "../errors/command-error.js";
import { EXIT_CODE } from "../errors/exit-code.js";

/**
 * Converts the content of a file from one format to the next.
 *
 * @internal
 */
export type Migration = (older: unknown) => unknown;

/**
 * The migrations for the JSON files that a node keeps next to its database. Each file states its `format`, which
 * defaults to 1. To change a format, add a migration here and increment the format number that is written.
 */
const MIGRATIONS = {
  token: [],
  learnedCertificates: [],
  membership: [],
  sites: [],
  clusterSettings: [],
  sightings: [],
  invitation: [],
  backups: [],
  issuerKeys: [],
  importJournal: [],
} as const satisfies Readonly<Record<string, readonly Migration[]>>;

export type StoredKind = keyof typeof MIGRATIONS;

export type StoredContent =
  | { readonly kind: "readable"; readonly content: unknown }
  /** The file was written by a newer version. */
  | { readonly kind: "newer"; readonly format: number; readonly formatMax: number };

/**
 * Migrates `stored` to the current format.
 *
 * @internal
 */
export const migrated = (stored: unknown, migrations: readonly Migration[]): StoredContent => {
  const formatMax = migrations.length + 1;
  const { format = 1 } = Object(stored);
  if (format > formatMax) return { kind: "newer", format, formatMax };
  const missing = migrations.slice(format - 1);
  return { kind: "readable", content: missing.reduce((content, migrate) => migrate(content), stored) };
};

/**
 * Migrates the content of the file at `path`, leaving validation to the caller. Throws a `CommandError` with the code
 * `newer_format` if the format is too new.
 */
export const readableContent = (stored: unknown, kind: StoredKind, path: string): unknown => {
  const outcome = migrated(stored, MIGRATIONS[kind]);
  if (outcome.kind === "readable") return outcome.content;
  const { format, formatMax } = outcome;
  throw new CommandError(
    `${path} was written by a newer version. It has format ${format}, but this version supports formats up to ${formatMax}.`,
    {
      // Use this exit code so that a supervisor does not keep restarting the node.
      exitCode: EXIT_CODE.badConfiguration,
      code: "newer_format",
      remedy: "Run the version that wrote the file. Nothing was changed.",
    },
  );
};
