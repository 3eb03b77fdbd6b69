import { Asking, type AskingOptions } from "./asking.js";
import { MetConsumer } from "./met-consumer.js";
import { Runner, type RunnerOptions } from "./runner.js";
import type { Stream } from "./stream.js";
import { NotTested } from "./violation.js";
import { type Connection, type ConnectOptions, Silence, Unreachable } from "./wire.js";

/** The outcome of deleting the runner's test entries from the peer. */
export interface CleanUp {
  /** The number of test entries that were deleted, either during cleanup or by an earlier test. */
  readonly deleted: number;
  /** The number of test entries that are still live, or whose state is unknown because the peer did not reply. */
  readonly left: number;
}

/** The state of one conformance run against one peer. */
export class Trial {
  readonly runner: Runner;
  readonly consumer: MetConsumer;
  /** An entry with changes from several servers, where the change from `server` is not the newest. */
  olderChange: { readonly uuid: string; readonly server: string } | undefined;
  /** Four fictitious servers. Requirements share them, because a row stays in the peer's version vector permanently. */
  readonly writers: readonly string[];
  /** Set if a requirement has already deleted the runner's entries. */
  cleanedUp: CleanUp | undefined;
  #refreshed: Promise<Stream> | undefined;

  constructor(options: RunnerOptions) {
    this.runner = new Runner(options);
    this.consumer = new MetConsumer(this.runner);
    this.writers = Array.from({ length: 4 }, () => this.runner.uuid());
  }

  /** Connects without sending any message. Throws `NotTested` if the peer is unreachable. */
  connect(options?: ConnectOptions): Promise<Connection> {
    return reaching(this.runner, () => this.runner.wire.connect(options));
  }

  /** Connects to the peer as its consumer and exchanges `Hello`. Throws `NotTested` if the peer is unreachable. */
  ask(options: AskingOptions = {}): Promise<Asking> {
    return reaching(this.runner, () => Asking.open(this.runner, options));
  }

  /**
   * Returns all of the peer's data as one stream, which is cached until `forget` is called. Throws `NotTested` if the
   * stream fails.
   */
  refreshed(): Promise<Stream> {
    this.#refreshed ??= withAsking(this, (asking) =>
      asking.refresh().catch((cause) => {
        if (cause instanceof Silence) throw cause;
        const reason = cause instanceof Error ? cause.message : String(cause);
        throw new NotTested(`the peer did not send a complete stream to inspect: ${reason}`, { cause });
      }),
    );
    return this.#refreshed;
  }

  /** Returns the peer's current data, like `refreshed`, without using the cached stream. */
  refreshedAgain(): Promise<Stream> {
    this.forget();
    return this.refreshed();
  }

  /** Discards the cached stream. Call this after the peer's data has changed. */
  forget(): void {
    this.#refreshed = undefined;
  }
}

/**
 * Runs `use` with a new connection on which no message has been sent. Throws `NotTested` if the peer is unreachable.
 */
export const withConnection = async <T>(
  trial: Trial,
  options: ConnectOptions,
  use: (connection: Connection) => Promise<T>,
): Promise<T> => {
  const connection = await trial.connect(options);
  return use(connection).finally(() => connection.end());
};

/**
 * Connects to the peer as its consumer, exchanges `Hello` messages, and runs `use` with the connection. Throws
 * `NotTested` if the peer is unreachable.
 */
export const withAsking = async <T>(
  trial: Trial,
  use: (asking: Asking) => Promise<T>,
  options?: AskingOptions,
): Promise<T> => {
  const asking = await trial.ask(options);
  return use(asking).finally(() => asking.connection.end());
};

/** Sends `bytes` and expects the peer to close the connection, optionally after an `Error` with one of `codes`. */
export const expectRefused = (
  trial: Trial,
  bytes: Uint8Array,
  what: string,
  ...codes: readonly string[]
): Promise<void> =>
  withAsking(trial, async (asking) => {
    await asking.connection.write(bytes);
    await asking.expectRefusal(what, ...codes);
  });

const reaching = async <T>({ supplierTimeouts }: Runner, reach: () => Promise<T>): Promise<T> => {
  supplierTimeouts.expectResponsive();
  try {
    return await reach();
  } catch (error) {
    const isTimeout = error instanceof Error && error.cause instanceof Silence;
    if (error instanceof Unreachable) {
      if (isTimeout) supplierTimeouts.giveUp(error.message);
      throw new NotTested(error.message, { cause: error });
    }
    if (isTimeout) supplierTimeouts.count(error.message);
    throw error;
  }
};
