import { AbortScope, CommitSignal, type MemoryEntries } from "@concordat/replica/portable";
import { PlainMutex } from "@concordat/replica/portable/internal";
import type { ClientPorts } from "../api/client.js";
import { asClientError, type ClientError } from "../api/client-error.js";
import type { FileAnswer } from "../api/file-messages.js";
import { backoffMs, type SyncLoop } from "../exchange/sync-loop.js";
import type { LocalState } from "../local/local-state.js";
import {
  type LocalTransaction,
  REJECTED,
  storedRejection,
  UPLOAD,
  type Upload,
  uploadRow,
} from "../local/stored-rows.js";
import { type FileChange, fileChangeOf, operationOf } from "../write/file-change.js";
import type { FileRoute } from "./file-route.js";
import type { FileStore } from "./file-store.js";

/** An attempt can cost megabytes, so it is repeated less often than a sync request. */
const RETRY_MS_MAX = 120_000;

/** How long a tab waits for another tab's upload. The largest upload times out at about the same time. */
const PATIENCE_MS = 600_000;

export interface UploadContext extends ClientPorts {
  readonly state: LocalState;
  readonly visible: MemoryEntries;
  readonly store: FileStore;
  readonly route: FileRoute;
  readonly loop: SyncLoop;
  readonly closing: AbortSignal;
}

type RowUpdates = (readonly [string, unknown])[];

/** Sends the queued files one at a time, independently of the outbox, so that no transaction waits for a file. */
export class UploadQueue {
  /** Why the last attempt has failed. */
  problem: ClientError | undefined;
  readonly #mutex = new PlainMutex();
  readonly #changed = new CommitSignal();
  #pausing = new AbortScope([]);

  constructor(private readonly context: UploadContext) {
    const { loop, state } = context;
    let { length } = state.uploads;
    state.listen(() => {
      // The user has added a file, or some tab has made progress.
      if (state.uploads.length !== length) this.wake();
      ({ length } = state.uploads);
      if (length === 0) this.problem = undefined;
      this.#changed.notify();
    });
    loop.problemChanged.listen(() => this.wake());
  }

  /** Uploads files until the client closes. */
  async run(): Promise<void> {
    const { clock, closing, loop, random, route } = this.context;
    for (let failures = 0; !closing.aborted; ) {
      try {
        if (loop.problem?.code === "offline" || !this.#next()) await this.#changed.next(closing);
        else {
          await this.#sendNext();
          failures = 0;
        }
      } catch {
        this.#pausing = new AbortScope([closing]);
        const pause = clock.sleep(backoffMs(failures, RETRY_MS_MAX, random), this.#pausing.signal);
        await Promise.all([pause, clock.sleep(route.retryAfterMs, closing)]);
        this.#pausing.release();
        route.retryAfterMs = 0;
        failures += 1;
      }
    }
  }

  /** Ends the delay after a failure, because the network may have changed. */
  wake(): void {
    this.#pausing.abort();
    this.#changed.notify();
  }

  /** Resolves once all current uploads have been rejected, or are reflected in the cached entries. */
  async flush(): Promise<void> {
    const { loop, state } = this.context;
    const newestMicros = state.uploads.at(-1)?.madeMicros ?? 0;
    while (state.uploads.some(({ madeMicros }) => madeMicros <= newestMicros))
      await (this.#next() ? this.#sendNext() : loop.sync());
  }

  /**
   * Chooses among the uploads whose preceding transactions are settled. The upload with the fewest attempts comes first,
   * so that a file that keeps failing does not block the others.
   */
  #next(): Upload | undefined {
    const { state } = this.context;
    const { reached, uploads } = state;
    // The next request needs a token that covers the previous upload.
    if (uploads.length === 0 || reached.token === undefined || uploads.some(({ token }) => token)) return undefined;
    const pending = state.pending(reached.last);
    const isDue = (upload: Upload): boolean => {
      const change = fileChangeOf(upload);
      const precedes = (one: LocalTransaction): boolean =>
        one.madeMicros <= (upload.deletedMicros ?? upload.madeMicros) || createsEntryOf(one, change);
      return !pending.some(precedes) && this.#uploadsOf(change)[0] === upload;
    };
    return [...uploads].sort((one, other) => (one.attempts ?? 0) - (other.attempts ?? 0)).find(isDue);
  }

  #sendNext(): Promise<void> {
    const { closing, loop, state, store } = this.context;
    return this.#mutex.run(async () => {
      let release: (() => void) | undefined;
      try {
        release = await (await store.opened()).lock?.(PATIENCE_MS, closing);
        await state.refresh();
        const upload = this.#next();
        if (upload) await this.#send(upload);
        this.problem = undefined;
      } catch (cause) {
        this.problem = asClientError(cause);
        throw this.problem;
      } finally {
        release?.();
        loop.problemChanged.notify();
      }
    });
  }

  async #send(upload: Upload): Promise<void> {
    const { route, state, store, visible } = this.context;
    const change = fileChangeOf(upload);
    const { seen, stored, uuid, value } = change;
    if (!visible.get(uuid)) {
      if (upload.deletedMicros !== undefined && !state.head.isCleared) return this.#replace(upload, () => []);
      if (state.rejections().some((one) => createsEntryOf(one, change)))
        return this.#settle(upload, { rejected: { code: "entry_not_found" } });
    }
    // The response to an earlier attempt may have been lost. A browser also misses a refusal that arrives while it is
    // still sending, so ask without the body first.
    const checked = upload.attempts ? await route.write(change, "check") : {};
    if (checked.token || checked.rejected) return this.#settle(upload, checked);
    if (this.#uploadsOf(change).length > 1) {
      // The user has replaced the file before it arrived. The replacement is based on what this upload was based on.
      const rebased = (next: Upload) =>
        uploadRow({ ...next, operations: [operationOf({ ...fileChangeOf(next), seen })] });
      return this.#replace(upload, () => this.#uploadsOf(change).slice(1, 2).map(rebased));
    }
    const bytes = value && (await store.read({ sha256: value.sha256, size: value.size, uuid, stored }));
    if (value && !bytes) return this.#settle(upload, { rejected: { code: "file_lost" } });
    const attempts = (upload.attempts ?? 0) + 1;
    // Send the file even if the device is full, because the file is safer on the server.
    await this.#replace(upload, (current) => [uploadRow({ ...current, attempts })]).catch((error: unknown) => {
      if (asClientError(error).code !== "storage_full") throw error;
    });
    await this.#settle(upload, await route.write(change, bytes));
  }

  #settle(upload: Upload, { rejected, token }: FileAnswer): Promise<void> {
    const { stored: concerns, uuid: entry } = fileChangeOf(upload);
    return this.#replace(upload, (current) => {
      if (!rejected) return [uploadRow({ ...current, token: token as string })];
      if (rejected.code === "entry_not_found" && current.deletedMicros !== undefined) return [];
      return [[REJECTED + upload.nonce, storedRejection(upload, { ...rejected, entry, concerns })]];
    });
  }

  /** Replaces the row of an upload with other rows, unless another tab has settled that upload. */
  #replace({ nonce }: Upload, rowsOf: (current: Upload) => RowUpdates): Promise<void> {
    const { state } = this.context;
    return state.update(() => {
      const current = state.uploads.find((one) => one.nonce === nonce && !one.token);
      return new Map(current && [[UPLOAD + nonce, undefined], ...rowsOf(current)]);
    });
  }

  /** Returns the uploads for the same attribute of the same entry, oldest first. */
  #uploadsOf({ stored, uuid }: FileChange): Upload[] {
    return this.context.state.uploads.filter(
      (one) => one.operations[0]?.uuid === uuid && fileChangeOf(one).stored === stored,
    );
  }
}

const createsEntryOf = ({ operations }: LocalTransaction, change: FileChange): boolean =>
  operations.some(({ op, uuid }) => op === "create" && uuid === change.uuid);
