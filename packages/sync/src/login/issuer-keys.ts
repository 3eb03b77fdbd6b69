import { isKeyFile } from "@concordat/config/internal";
import type { Clock } from "@concordat/replica";
import { AbortScope, messageOf } from "@concordat/replica/portable";
import type { PublicKey } from "./key-set.js";
import { fetchKeys, type KeySource, loadKeys, Outage, saveKeys } from "./key-source.js";
import { Refusal } from "./refusal.js";

/** A key that the issuer has withdrawn stays valid for at most this long. */
const REFRESH_MS = 600_000;
/** Anybody can cause an attempt by sending an unknown key, so attempts are at least this far apart. */
const PAUSE_MS = 10_000;
const ATTEMPT_TIMEOUT_MS = 15_000;
/** The requests that wait for an attempt are not authenticated, so their number and their time are limited. */
const WAITING_MAX = 100;
const WAIT_MS = 3_000;

export interface LoginContext {
  /** Where the keys are saved between runs. */
  readonly directory: string | undefined;
  readonly clock: Clock;
  readonly onWarning: (message: string) => void;
  readonly signal: AbortSignal | undefined;
}

/** Keeps the public keys of one issuer up to date, and knows whether the issuer is reachable. */
export class IssuerKeys {
  current: readonly PublicKey[] = [];
  /** Why the last attempt has failed. */
  failure: { readonly message: string; readonly isOutage: boolean } | undefined;
  /** Resolves when the saved keys have been read. */
  readonly loaded: Promise<void>;
  readonly #lifetime: AbortScope;
  readonly #directory: string | undefined;
  /** Aborts when the running attempt ends. */
  #attempt: AbortScope | undefined;
  #pause: AbortScope | undefined;
  #endedAtMs = Number.NEGATIVE_INFINITY;
  #waitingCount = 0;
  /** Added to the monotonic clock, these offsets give the earliest possible time, and the issuer's time. */
  #floorOffsetMs = Number.NEGATIVE_INFINITY;
  #issuerOffsetMs: number | undefined;

  constructor(
    private readonly settings: KeySource,
    private readonly context: LoginContext,
  ) {
    this.#lifetime = new AbortScope([context.signal]);
    this.#directory = settings.keys !== undefined && isKeyFile(settings.keys) ? undefined : context.directory;
    this.loaded = this.#load().catch((error: unknown) => this.#warn("read the saved", error));
    this.refresh();
  }

  /** The wall clock, except that turning the clock back during an outage does not revive old tokens. */
  get nowMs(): number {
    const { clock } = this.context;
    return Math.max(clock.wallMicros() / 1_000, this.#floorOffsetMs + clock.monotonicMs());
  }

  /** An estimate of the issuer's clock, for diagnosis only. */
  get issuerNowMs(): number | undefined {
    return this.#issuerOffsetMs && this.#issuerOffsetMs + this.context.clock.monotonicMs();
  }

  /** Starts an attempt to fetch the keys, unless an attempt is running or has just ended. */
  refresh(): void {
    if (this.context.clock.monotonicMs() - this.#endedAtMs >= PAUSE_MS) void this.#runAttempt();
  }

  /**
   * Calls `refresh`, and waits for the running attempt. During an outage, it does not wait.
   *
   * @throws Refusal if the attempt takes too long, or if too many requests are waiting.
   */
  async refreshAndWait(): Promise<void> {
    this.refresh();
    const ended = this.#attempt?.signal;
    if (ended === undefined || this.failure?.isOutage) return;
    if (this.#waitingCount < WAITING_MAX) {
      this.#waitingCount += 1;
      await this.context.clock.sleep(WAIT_MS, ended);
      this.#waitingCount -= 1;
    }
    if (ended.aborted) return;
    throw new Refusal("keys_unavailable", "The server is waiting for the issuer. Try again later.", "server_busy");
  }

  close(): void {
    this.#lifetime.abort();
  }

  async #runAttempt(): Promise<void> {
    if (this.#attempt || this.#lifetime.signal.aborted) return;
    const { clock } = this.context;
    this.#pause?.abort();
    this.#attempt = new AbortScope([]);
    await this.loaded;
    await this.#fetch().catch((error: unknown) => {
      const former = this.failure;
      this.failure = { message: messageOf(error), isOutage: error instanceof Outage };
      if (this.failure.isOutage !== former?.isOutage) this.#warn("get the", error);
    });
    this.#endedAtMs = clock.monotonicMs();
    this.#attempt.abort();
    this.#attempt = undefined;

    const pause = new AbortScope([this.#lifetime.signal]);
    this.#pause = pause;
    await clock.sleep(this.failure?.isOutage ? PAUSE_MS : REFRESH_MS, pause.signal, true);
    if (!pause.signal.aborted) void this.#runAttempt();
  }

  async #fetch(): Promise<void> {
    const { clock } = this.context;
    const scope = new AbortScope([this.#lifetime.signal]);
    void clock.sleep(ATTEMPT_TIMEOUT_MS, scope.signal, true).then(() => scope.abort());
    const { issuerTimeMs, keys } = await fetchKeys(this.settings, scope.signal).finally(() => scope.abort());
    const fetchedAtMs = clock.wallMicros() / 1_000;
    this.current = keys;
    this.failure = undefined;
    this.#floorOffsetMs = fetchedAtMs - clock.monotonicMs();
    this.#issuerOffsetMs = issuerTimeMs && issuerTimeMs - clock.monotonicMs();
    if (this.#directory === undefined || this.#lifetime.signal.aborted) return;
    const saving = saveKeys(this.#directory, this.settings, { keys, fetchedAtMs });
    await saving.catch((error: unknown) => this.#warn("save the", error));
  }

  async #load(): Promise<void> {
    const saved = this.#directory && (await loadKeys(this.#directory, this.settings));
    if (!saved) return;
    this.current = saved.keys;
    this.#floorOffsetMs = saved.fetchedAtMs - this.context.clock.monotonicMs();
  }

  #warn(action: string, error: unknown): void {
    if (this.#lifetime.signal.aborted) return;
    this.context.onWarning(`Cannot ${action} keys of ${this.settings.issuer}: ${messageOf(error)}`);
  }
}
