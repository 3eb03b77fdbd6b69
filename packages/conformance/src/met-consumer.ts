import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { compressed } from "./compressed.js";
import { Crc32 } from "./crc32.js";
import {
  type Cursor,
  cursorItem,
  cursorOf,
  errorOf,
  expectType,
  FEATURE,
  fieldsOf,
  helloMessage,
  helloOf,
  message,
  nameOfType,
  type ReceivedError,
  type ReceivedHello,
  type ReceivedMessage,
  readReceived,
  rowAt,
  TYPE,
  type Vector,
  type VectorRow,
  vectorItem,
  vectorOf,
} from "./message.js";
import { encoded, framed, hexOfLength, type Item, joined } from "./message-pack.js";
import { EMPTY_REPORT, receiveSkippingReports } from "./progress-report.js";
import type { Runner } from "./runner.js";
import { Timeouts } from "./timeouts.js";
import { must, NotTested, violation } from "./violation.js";
import { type Connection, Silence } from "./wire.js";

export interface PullRequest {
  readonly kind: "incremental" | "refresh";
  /** Whether the request is a `Follow`, whose reply may be delayed. */
  readonly isWaiting?: boolean;
  /** Whether this is the first request on its connection. */
  readonly isFirst: boolean;
  readonly hasDigest: boolean;
  /** Describes the problem with the request's version vector digest, if there is one. */
  readonly vectorProblem: string | undefined;
  /** The complete version vector. */
  readonly vector: Vector;
  readonly cursor: Cursor | undefined;
  /** Whether the runner had just answered `Subscribe` with `Changed`. */
  readonly followsChanged: boolean;
}

export interface OwnStream {
  /** The field `written` of the stream's cursors. */
  readonly written?: string;
  /** The server table of the records. */
  readonly servers?: readonly string[];
  readonly records?: readonly Item[];
  /** The rows that the peer may add to its version vector after `End`, in addition to those of earlier streams. */
  readonly claims?: Vector;
  /** Leaves the rows of the request and of earlier streams out of `Begin`. */
  readonly onlyClaims?: boolean;
  /** Sends each record in a chunk of its own. The cursors have consecutive sequence numbers. */
  readonly chunkPerRecord?: boolean;
  /** Sends all frames in one write. */
  readonly coalesced?: boolean;
  /** Closes the connection after the last chunk, without sending `End`. */
  readonly cut?: boolean;
  /** Cancels the stream by sending `NoChanges` instead of `End`. */
  readonly takenBack?: boolean;
  /** Compresses each message. The peer must have announced the `deflate` feature. */
  readonly compressed?: boolean;
  /** Sends a progress report after each message. Both sides must have announced the `progress` feature. */
  readonly reporting?: boolean;
  /** Deliberate errors to include in the stream. */
  readonly lie?: {
    readonly kind?: string;
    readonly domain?: string;
    readonly count?: number;
    readonly digest?: Uint8Array;
    readonly endSequence?: number;
    readonly chunkCursor?: Cursor;
    /** Sends the chunk twice. */
    readonly repeated?: boolean;
    /** Payloads to send instead of the stream. */
    readonly payloads?: readonly Uint8Array[];
  };
  /**
   * Extra elements, as a later protocol version might add. They are appended to each message and to its size estimate.
   */
  readonly later?: readonly Item[];
}

const HELLO_MS = 2_000;
/** With the command's defaults, these timeouts take a minute. */
const TIMEOUTS_MAX = 2;
/** A sound peer needs a few messages or connections to reach its next request, and each may take the whole wait. */
const UNTIMED_ATTEMPTS = 4;

/** Tests the peer as a consumer. The runner acts as the supplier on each connection that the peer opens. */
export class MetConsumer {
  readonly #runner: Runner;
  /** A time before all of the runner's changes, so that a first refresh covers none of them. */
  readonly #startMicros: number;
  readonly #timeouts = new Timeouts("consumer", TIMEOUTS_MAX);
  /** The last message that the runner sent, for use in failures. */
  #lastSent = "hello";
  #connection: Connection | undefined;
  #hello: ReceivedHello | undefined;
  #vector: Vector | undefined;
  #isFirst = true;
  #wasChanged = false;
  #sequence = 0;
  /** Rows of the runner's version vector that the peer has accepted. */
  readonly #seen = new Map<string, VectorRow>();
  #features: readonly string[] = [];
  #domainRules: Uint8Array | undefined;
  /** The `Error` message that the peer sent when it closed its last connection. */
  lastError: ReceivedError | undefined;
  /**
   * Whether the peer sent its first `Hello` without waiting for the runner's `Hello`. It is `undefined` until the peer
   * connects.
   */
  saidHelloFirst: boolean | undefined;

  constructor(runner: Runner) {
    this.#runner = runner;
    this.#startMicros = runner.nextMicros();
  }

  /** Whether the runner has sent any stream to the peer. */
  get hasSupplied(): boolean {
    return this.#sequence > 0;
  }

  /** Closes the connection, and announces `features` on later connections. */
  async announce(...features: readonly string[]): Promise<void> {
    this.#features = features;
    await this.drop();
  }

  /** Closes the connection, and sends `domainRules` in the `Hello` of later connections. */
  async publish(domainRules: Uint8Array | undefined): Promise<void> {
    this.#domainRules = domainRules;
    await this.drop();
  }

  /** Makes the peer reconnect, announces `features` to it, and returns the peer's features. */
  async meet(...features: readonly string[]): Promise<readonly string[]> {
    await this.announce(...features);
    await this.#connected();
    return this.#hello?.features ?? [];
  }

  /**
   * Waits for the peer's next pull request, replying to any other messages in the meantime. Throws `NotTested` if the
   * peer never connects.
   */
  async request(): Promise<PullRequest> {
    const countAttempt = this.#limitAttempts("Incremental or Refresh");
    for (;;) {
      countAttempt();
      const connection = await this.#connected();
      const said = await this.#next(connection);
      if (said === undefined) continue;
      switch (said.type) {
        case TYPE.ping:
          await this.say(message(TYPE.pong));
          break;
        case TYPE.subscribe:
          await this.say(message(TYPE.changed));
          this.#wasChanged = true;
          break;
        case TYPE.refresh:
          return this.#noted({ ...NO_VECTOR, kind: "refresh", cursor: optionalCursor(said.fields[0]) });
        case TYPE.incremental:
        case TYPE.follow:
          return this.#incremental(said);
        default:
          violation(`the peer sent ${nameOfType(said.type)}, which a consumer must not send`);
      }
    }
  }

  /** Waits for the peer's next pull request, after completing the first refresh of a new peer. */
  async incrementalRequest(): Promise<PullRequest> {
    const request = await this.request();
    if (request.kind === "incremental") return request;
    const { randomBytes, server } = this.#runner;
    await this.supply(request, { claims: new Map([[server, rowAt(this.#startMicros, randomBytes)]]) });
    return this.request();
  }

  /** Replies to a request with a stream, and returns the cursor of its last chunk. */
  async supply(request: PullRequest, stream: OwnStream = {}): Promise<Cursor> {
    const { records = [], servers = [], claims = new Map(), lie = {}, later = [] } = stream;
    const batches = stream.chunkPerRecord ? records.map((record) => [record]) : [records];
    const first = this.#sequence + 1;
    this.#sequence += batches.length;
    const head = this.#sequence;
    const { server, randomBytes } = this.#runner;
    const cursor = { server, sequence: head, commit: bytesToHex(randomBytes(8)), written: stream.written };
    const rows = vectorItem(stream.onlyClaims ? claims : new Map([...request.vector, ...this.#seen, ...claims]));
    const begin = message(
      TYPE.begin,
      ...[
        lie.kind ?? request.kind,
        hexToBytes(lie.domain ?? this.#hello?.domain ?? ""),
        servers.map(hexToBytes),
        rows,
        head,
      ],
      ...[[records.length, 0, ...later], ...later],
    );
    const filled = batches.map((batch, index) =>
      message(TYPE.chunk, cursorItem(lie.chunkCursor ?? { ...cursor, sequence: first + index }), batch, ...later),
    );
    const end = message(
      TYPE.end,
      cursorItem({ ...cursor, sequence: lie.endSequence ?? head }),
      ...[lie.count ?? records.length, lie.digest ?? this.#digestOf(records), ...later],
    );
    const chunks = records.length === 0 ? [] : lie.repeated ? [...filled, ...filled] : filled;
    const last = stream.takenBack ? message(TYPE.noChanges) : end;
    const frames = (lie.payloads ?? [begin, ...chunks, ...(stream.cut ? [] : [last])])
      .flatMap((payload) => [
        stream.compressed ? compressed(payload) : payload,
        ...(stream.reporting ? [EMPTY_REPORT] : []),
      ])
      .map((payload) => framed(payload));
    for (const bytes of stream.coalesced ? [joined(frames)] : frames) await this.#connection?.write(bytes);
    this.#lastSent = stream.coalesced ? "stream, whose frames were sent in one write" : "stream";
    if (stream.cut) await this.drop();
    return cursor;
  }

  #digestOf(records: readonly Item[]): Uint8Array {
    const knowsCrc32 = [this.#features, this.#hello?.features].every((side) => side?.includes(FEATURE.crc32));
    const hash = knowsCrc32 ? new Crc32() : sha256.create();
    for (const record of records) hash.update(encoded(record));
    return hash.digest();
  }

  async answerNothing(request: PullRequest): Promise<void> {
    if (request.kind === "refresh") await this.supply(request);
    else await this.say(message(request.isWaiting ? TYPE.pong : TYPE.noChanges));
  }

  /** Answers the peer's next pull with `stream`, and waits for the following request. */
  async pulls(
    stream: OwnStream,
  ): Promise<{ readonly before: PullRequest; readonly after: PullRequest; readonly cursor: Cursor }> {
    const before = await this.request();
    const cursor = await this.supply(before, stream);
    const after = await this.request();
    for (const [server, row] of stream.claims ?? []) this.#seen.set(server, row);
    await this.answerNothing(after);
    return { before, after, cursor };
  }

  /**
   * Supplies a stream that the peer must reject. The peer may close the connection, optionally after an `Error` with
   * one of `codes`. The version vector in its next request must not cover the stream.
   */
  async refuses(stream: OwnStream, what: string, ...codes: readonly string[]): Promise<void> {
    const before = await this.incrementalRequest();
    const connection = this.#connection;
    this.lastError = undefined;
    await this.supply(before, stream).catch(() => undefined);
    const after = await this.request();
    const isSameConnection = this.#connection === connection;
    await this.answerNothing(after);
    const { lastError } = this as { lastError: ReceivedError | undefined };
    if (lastError && !codes.includes(lastError.code)) {
      violation(`${what}: expected the error code ${codes.join(" or ")}, but got ${lastError.code}`);
    }
    for (const [server, { seen }] of stream.claims ?? []) {
      must(
        seen > (after.vector.get(server)?.seen ?? 0),
        `${what}: the peer accepted the stream and advanced its version vector`,
      );
    }
    must(!isSameConnection || (stream.claims?.size ?? 0) > 0, `${what}: the peer accepted the stream`);
  }

  async nextMessage(): Promise<ReceivedMessage | undefined> {
    return this.#next(await this.#connected());
  }

  async say(payload: Uint8Array): Promise<void> {
    this.#lastSent = nameOfType(readReceived(payload).type);
    await this.#connection?.write(framed(payload));
  }

  /** Closes the connection without an `Error`. */
  async drop(): Promise<void> {
    await this.#connection?.end();
    this.#connection = undefined;
  }

  async #connected(): Promise<Connection> {
    this.#timeouts.expectResponsive();
    const countAttempt = this.#limitAttempts("Hello with an unchanged domain");
    while (this.#connection === undefined) {
      countAttempt();
      const connection = await this.#runner.wire.accept(this.#runner.waitMs);
      if (connection === undefined) {
        if (this.#hello !== undefined) throw this.#timeouts.count(`the peer did not reconnect ${this.#waited}`);
        const reason = `the peer did not connect as a consumer ${this.#waited}`;
        this.#timeouts.giveUp(reason);
        throw new NotTested(reason);
      }
      try {
        if (await this.#exchangesHello(connection)) this.#connection = connection;
      } finally {
        if (this.#connection === undefined) await connection.end();
      }
    }
    return this.#connection;
  }

  get #waited(): string {
    return `within ${Math.round(this.#runner.waitMs / 1_000)} s`;
  }

  /** Returns a function that ends a loop in which the peer stays active, but never sends the `awaited` message. */
  #limitAttempts(awaited: string): () => void {
    const deadlineMicros = this.#runner.now() + this.#runner.waitMs * 1_000;
    let attempts = 0;
    return () => {
      attempts += 1;
      if (attempts > UNTIMED_ATTEMPTS && this.#runner.now() > deadlineMicros)
        throw this.#timeouts.count(`the peer did not send ${awaited} ${this.#waited}`);
    };
  }

  /**
   * Exchanges `Hello` messages, and returns whether the runner announced the peer's domain. The runner learns that
   * domain from the peer's first `Hello`.
   */
  async #exchangesHello(connection: Connection): Promise<boolean> {
    const { server } = this.#runner;
    let theirs: Uint8Array | undefined;
    if (this.saidHelloFirst === undefined) {
      theirs = await connection.receive(HELLO_MS).catch(ifSilent);
      this.saidHelloFirst = theirs !== undefined;
      if (theirs) this.#runner.domain = helloOf(expectType(readReceived(theirs), TYPE.hello, "hello")).domain;
    }
    const domain = this.#runner.domain ?? this.#runner.uuid();
    const more = this.#domainRules ? [null, new Uint8Array(), this.#domainRules] : [];
    const hello = helloMessage({ server, domain, clockMicros: this.#runner.now(), features: this.#features, more });
    await connection.write(framed(hello)).catch(() => undefined);
    this.#lastSent = "hello";
    theirs ??= await this.#timeouts.waitFor("Hello", connection.receive());
    if (theirs === undefined) return false;
    this.#hello = helloOf(expectType(readReceived(theirs), TYPE.hello, "hello"));
    this.#runner.domain = this.#hello.domain;
    this.#isFirst = true;
    this.#wasChanged = false;
    this.#vector = undefined;
    return this.#hello.domain === domain;
  }

  /** Returns the peer's next message, or `undefined` once the connection has closed. */
  async #next(connection: Connection): Promise<ReceivedMessage | undefined> {
    const { waitMs } = this.#runner;
    const mayReport = this.#features.includes(FEATURE.progress);
    const arrival = mayReport ? receiveSkippingReports(connection, waitMs) : connection.receive(waitMs);
    const awaited = `Incremental, Refresh or Subscribe after the runner's ${this.#lastSent}`;
    const payload = await this.#timeouts.waitFor(awaited, arrival).catch(async (error: unknown) => {
      await this.drop();
      throw error;
    });
    const said = payload && readReceived(payload);
    if (said !== undefined && said.type !== TYPE.error) return said;
    if (said) this.lastError = errorOf(said);
    await this.drop();
    return undefined;
  }

  #incremental(said: ReceivedMessage): PullRequest {
    const [domain, digest = null, rows, cursor] = fieldsOf(said, 4);
    const isSameDomain = hexOfLength(domain, 16, "incremental.domain") === this.#hello?.domain;
    must(isSameDomain, "the domain in the request differs from the domain in Hello");
    const hasDigest = digest !== null;
    const vector = new Map([...(hasDigest ? (this.#vector ?? []) : []), ...vectorOf(rows, "incremental.rows")]);
    let vectorProblem: string | undefined;
    if (hasDigest && this.#isFirst)
      vectorProblem = "the first request on a connection has a digest instead of the whole version vector";
    if (hasDigest && hexOfLength(digest, 32, "frozenDigest") !== vectorDigest(vector))
      vectorProblem = "the digest does not match the previous version vector updated with the sent rows";
    const isWaiting = said.type === TYPE.follow;
    const asked = { vector, vectorProblem, hasDigest, cursor: optionalCursor(cursor) };
    return this.#noted({ kind: "incremental", isWaiting, ...asked });
  }

  #noted(asked: Omit<PullRequest, "isFirst" | "followsChanged">): PullRequest {
    const request = { ...asked, isFirst: this.#isFirst, followsChanged: this.#wasChanged };
    this.#vector = request.vector;
    this.#isFirst = false;
    this.#wasChanged = false;
    return request;
  }
}

const NO_VECTOR = {
  isWaiting: false,
  vector: new Map(),
  vectorProblem: undefined,
  hasDigest: false,
};

const optionalCursor = (item: Item | undefined): Cursor | undefined =>
  item === null ? undefined : cursorOf(item, "the cursor of a request");

/** Returns the digest of a version vector, as specified in section 9 of the protocol. */
export const vectorDigest = (rows: Vector): string => {
  const said = [...rows].filter(([, { seen, purged }]) => seen > 0 || purged > 0);
  const ascending = said.sort(([left], [right]) => (left < right ? -1 : 1));
  return bytesToHex(sha256(encoded(vectorItem(new Map(ascending)))));
};

const ifSilent = (error: unknown): undefined => {
  if (error instanceof Silence) return undefined;
  throw error;
};
