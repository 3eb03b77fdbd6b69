/** Of a call that may take long. */
export interface TaskOptions<Progress> {
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface VerifyOptions extends TaskOptions<VerifyProgress> {}

export interface VerifyProgress {
  readonly entries: number;
  readonly entriesTotal: number;
}

export interface VerifyReport {
  readonly entriesChecked: number;
  /** As from `digest`, hexadecimal; `undefined` if an entry is unreadable. */
  readonly sha256: string | undefined;
  /** At most 100; empty if the database is sound. */
  readonly problems: readonly string[];
}

export interface BackupOptions {
  /** Of the node that makes it, by which it knows its backups again: it stands in their header. */
  readonly origin?: string | undefined;
  /**
   * Text files that make up the node's identity, by name. They are stored unencrypted in the backup's header, and
   * `readBackupHeader` returns them. `restore` ignores them.
   */
  readonly identity?: Readonly<Record<string, string>> | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface BackupProgress {
  /** Including tombstones. */
  readonly entries: number;
  readonly entriesTotal: number;
  /** Of keys and values. */
  readonly bytes: number;
}

export interface CompactOptions extends TaskOptions<BackupProgress> {}

export type CompactOutcome =
  | {
      readonly kind: "compacted";
      /** Including tombstones. */
      readonly entries: number;
      /** Of keys and values. */
      readonly bytes: number;
      /** Databases beside the current one that stay, since their content is unknown. */
      readonly unreadable: readonly string[];
    }
  | { readonly kind: "refused"; readonly reason: string; readonly remedy: string };

export type PurgeOutcome =
  /** `entries` were removed or lost old marks, up to `throughMicros` (since the Unix epoch). */
  | { readonly kind: "purged"; readonly entries: number; readonly throughMicros: number }
  /** No partner has sent its clock yet, and the local clock alone does not justify a purge. */
  | { readonly kind: "no-clock-heard" };
