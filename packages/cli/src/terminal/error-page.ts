/** The errors that have their own section in the documentation. `FINDINGS` lists the codes that `doctor` reports. */
export const ERRORS_WITH_PAGE = [
  "backup_damaged",
  "backup_unsupported",
  "file_exists",
  "other_import",
  "storage_failed",
] as const;

export const errorSection = (code: string): string => `docs/errors/README.md#${code}`;

/** Returns the documentation section that explains an error, or `undefined` if there is no such section. */
export const errorPageOf = (code: string): string | undefined =>
  (ERRORS_WITH_PAGE as readonly string[]).includes(code) ? errorSection(code) : undefined;
