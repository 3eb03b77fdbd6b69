import type { TLSSocket } from "node:tls";
import type { Channel, Traffic } from "../channel/channel.js";
import { FrameReader, frameHeader } from "../channel/frame.js";
import type { ProtocolLimits } from "../limits.js";
import { ProtocolError } from "../protocol-error.js";
import { CompressionGauge } from "./compression-gauge.js";
import { BYTES_PER_SECOND_MIN, Deadline } from "./deadline.js";
import { endSocket } from "./end-socket.js";
import { compress, decompress, isCompressed } from "./frame-compression.js";
import { certificateExpired } from "./peer-refusal.js";
import type { Pin } from "./pin.js";
import { ProgressReports } from "./progress-reports.js";
import type { ReceivedBytes } from "./received-bytes.js";
import { connectionFailure } from "./socket-failure.js";

/** The maximum payload size, because the length field has 32 bits. */
const PAYLOAD_BYTES_MAX = 0xffff_ffff;
/**
 * Certificate expiry is checked at least hourly, to notice changes to the system clock and stay within the timer limit.
 */
const EXPIRY_CHECK_MS = 3_600_000;
const KEEP_ALIVE_MS = 30_000;

type ReceiveOptions = NonNullable<Parameters<Channel["receive"]>[0]>;
/** Frames up to this size fit into one TLS record. They are copied, and batched within an event loop tick. */
const HELD_FRAME_BYTES_MAX = 16 << 10;
/** Once this many bytes are buffered, sending a small frame also waits for the socket. */
const HELD_BYTES_MAX = 64 << 10;
/** The number of unread bytes at which a pending `send` stops reading ahead in search of progress reports. */
const READ_AHEAD_BYTES_MAX = 4 << 10;

/**
 * Frames of at least this size are slow to process, so the channel yields to the event loop before delivering each one.
 */
const LONG_FRAME_BYTES = 64 << 10;

interface Receiver {
  readonly resolve: (payload: Uint8Array | undefined) => void;
  readonly reject: (error: ProtocolError) => void;
  /** Whether the receiver is waiting for the first byte of a frame while no reply is outstanding. */
  idle: boolean;
  deadline: Deadline;
}

interface Sender {
  readonly reject: (error: ProtocolError) => void;
  readonly deadline: Deadline;
}

/**
 * Delivers a payload, deferring a large one to the next event loop iteration. Otherwise, while data keeps arriving,
 * libuv would read this socket up to 32 times before it serves any other.
 */
const deliver = (payload: Uint8Array, resolve: (payload: Uint8Array) => void): void => {
  if (payload.length < LONG_FRAME_BYTES) resolve(payload);
  else setImmediate(resolve, payload);
};

export interface TlsChannelOptions {
  /** A socket that has passed `checkPeer`, and on which no data has been exchanged yet. */
  readonly socket: TLSSocket;
  /** Delivers the socket's data if it was opened with `ReceivedBytes`. */
  readonly received?: ReceivedBytes;
  readonly pin: Pin;
  /** The maximum size of a received frame. */
  readonly frameBytesMax: number;
  readonly limits: ProtocolLimits;
  readonly nowMs: () => number;
  /** Whether a whole frame must arrive within the frame timeout, because the peer is not a known partner. */
  readonly hasFixedDeadlines?: boolean;
}

/**
 * A channel over an authenticated TLS connection.
 *
 * The channel reads from the socket only during `receive`, and for progress reports during `send`. It therefore buffers
 * at most one frame plus the data that arrived with it.
 *
 * For a large frame, `send` resolves once the kernel has accepted it, so at most one large frame is in memory.
 * For a small frame, `send` resolves immediately unless the write buffer is full, and the frame is sent at the end of
 * the event loop tick or on `flush`.
 */
export class TlsChannel implements Channel {
  readonly partner: string;
  readonly pin: Pin;
  readonly #socket: TLSSocket;
  readonly #limits: ProtocolLimits;
  readonly #nowMs: () => number;
  readonly #frameBytesMax: number;
  readonly #reader: FrameReader;
  /** Decides which frames to compress. It is `undefined` unless the partner supports compression. */
  #gauge: CompressionGauge | undefined;
  /** This is `undefined` unless the partner supports progress reports. */
  #reports: ProgressReports | undefined;
  readonly #hasFixedDeadlines: boolean;
  readonly #traffic = { bytesSent: 0, bytesReceived: 0 };
  #receiver: Receiver | undefined;
  #sender: Sender | undefined;
  #peerEnded = false;
  #isHolding = false;
  #failure: ProtocolError | undefined;
  #expiryTimer: NodeJS.Timeout | undefined;
  #closed: Promise<void> | undefined;
  #closedWithReason: Promise<void> | undefined;

  constructor(options: TlsChannelOptions) {
    this.partner = options.pin.partner;
    this.pin = options.pin;
    this.#socket = options.socket;
    this.#limits = options.limits;
    this.#nowMs = options.nowMs;
    this.#frameBytesMax = options.frameBytesMax;
    this.#hasFixedDeadlines = options.hasFixedDeadlines ?? false;
    this.#reader = new FrameReader({ frameBytesMax: options.frameBytesMax });
    this.#listen(options.received);
    this.#watchExpiry();
  }

  get peerCertificate(): Uint8Array {
    return this.pin.der;
  }

  get traffic(): Traffic {
    return this.#traffic;
  }

  compress(bytesPerSecondMax?: number): void {
    this.#gauge ??= new CompressionGauge(bytesPerSecondMax);
  }

  reportProgress(): void {
    this.#reports ??= new ProgressReports(this.#limits.frameTimeoutMs, performance.now());
    this.#readReports();
  }

  async send(parts: readonly Uint8Array[]): Promise<void> {
    const payloadBytes = parts.reduce((sum, part) => sum + part.length, 0);
    assertPayloadLength(payloadBytes);
    if (!this.#gauge?.isWorthwhile(payloadBytes)) return this.#sendPayload(parts, payloadBytes);
    const compressed = await compress(parts);
    if (!this.#gauge.hasShrunk(payloadBytes, compressed.length)) return this.#sendPayload(parts, payloadBytes);
    return this.#sendPayload([compressed], compressed.length, payloadBytes);
  }

  /** Sends one frame. `measuredBytes` is the size of the payload before compression. */
  async #sendPayload(parts: readonly Uint8Array[], payloadBytes: number, measuredBytes = payloadBytes): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#sender !== undefined) throw new TypeError("send() was called while another send() was pending.");
    if (!this.#socket.writable) throw this.#endedByPeer();
    const header = frameHeader(payloadBytes);
    const pieces = [header, ...parts];
    const startedAtMs = performance.now();
    this.#reports?.observeSent(header.length + payloadBytes, startedAtMs);
    if (payloadBytes <= HELD_FRAME_BYTES_MAX && this.#socket.writableLength < HELD_BYTES_MAX) this.#hold(pieces);
    else {
      await this.#write(pieces);
      this.#gauge?.noteSent(measuredBytes, performance.now() - startedAtMs);
    }
    this.#traffic.bytesSent += header.length + payloadBytes;
    // A connection is not idle while this side is sending, even if a `receive` has been pending all along.
    if (this.#receiver?.idle) this.#receiver.deadline.restart();
  }

  flush(): void {
    if (!this.#isHolding) return;
    this.#isHolding = false;
    this.#socket.uncork();
  }

  async receive(options: ReceiveOptions = {}): Promise<Uint8Array | undefined> {
    const payload = await this.#receivePayload(options);
    if (payload === undefined || !isCompressed(payload)) return payload;
    try {
      const inside = await decompress(payload, this.#frameBytesMax);
      this.release(payload);
      return inside;
    } catch (error) {
      this.#fail(closedBecause(error));
      throw error;
    }
  }

  async #receivePayload(options: ReceiveOptions): Promise<Uint8Array | undefined> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#receiver !== undefined) throw new TypeError("receive() was called while another receive() was pending.");
    const payload = this.#readFrame();
    if (payload !== undefined) return new Promise((resolve) => deliver(payload, resolve));
    if (this.#peerEnded) return this.#atEnd();
    return new Promise((resolve, reject) => {
      const idle = options.idle === true && this.#reader.pendingBytes === 0;
      this.#receiver = { resolve, reject, idle, deadline: this.#receiveDeadline(idle, options.idleTimeoutMs) };
      this.#socket.resume();
    });
  }

  release(bytes: Uint8Array): void {
    this.#reader.release(bytes);
  }

  async close(reason?: Error): Promise<void> {
    const isClean = reason === undefined;
    // A clean close still delivers the frame that is being sent, so the pending `send` call resolves.
    if (this.#failure === undefined) this.#stop(closedBecause(reason), isClean);
    // A close with a reason shortens the wait of an earlier clean close. Any other repetition only waits.
    if (isClean) this.#closed ??= endSocket(this.#socket, this.#limits.frameTimeoutMs);
    else this.#closed = this.#closedWithReason ??= endSocket(this.#socket);
    await this.#closed;
  }

  #listen(received: ReceivedBytes | undefined): void {
    const socket = this.#socket;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    // Pause first, because adding a `data` listener would otherwise start reading.
    socket.pause();
    if (received) received.listen((bytes) => this.#onData(bytes));
    else socket.on("data", (bytes: Buffer) => this.#onData(bytes));
    socket.on("end", () => this.#onEnd());
    socket.on("error", (error) => this.#fail(connectionFailure(error, this.partner)));
    socket.on("close", () => this.#onClose());
  }

  #onData(bytes: Uint8Array): void {
    if (this.#failure !== undefined) return;
    this.#traffic.bytesReceived += bytes.length;
    const payload = this.#tryRead(() => {
      this.#reader.push(bytes);
      this.#readReports();
      return this.#receiver === undefined ? undefined : this.#reader.next();
    });
    this.#sendReportIfDue(bytes.length);
    const receiver = this.#receiver;
    if (receiver === undefined) {
      this.#adjustReading();
      return;
    }
    if (payload !== undefined) {
      this.#takeReceiver();
      deliver(payload, receiver.resolve);
      return;
    }
    if (this.#reader.pendingBytes === 0) return;
    if (receiver.idle) {
      // A frame has started to arrive, so switch from the idle timeout to the frame timeout.
      receiver.deadline.cancel();
      receiver.idle = false;
      receiver.deadline = this.#receiveDeadline(false);
    } else if (!this.#hasFixedDeadlines) receiver.deadline.observeProgress(bytes.length);
  }

  /** A report also postpones a pending `receive`, because the partner cannot answer before it has read everything. */
  #readReports(): void {
    this.#reader.removeWhere((payload) => {
      const bytes = this.#reports?.read(payload);
      if (bytes === undefined) return false;
      this.#sender?.deadline.observeProgress(bytes);
      this.#receiver?.deadline.observeProgress(bytes);
      return true;
    });
  }

  #sendReportIfDue(receivedBytes: number): void {
    const report = this.#reports?.observeReceived(receivedBytes, performance.now());
    if (report === undefined || !this.#socket.writable) return;
    const header = frameHeader(report.length);
    this.#hold([header, report]);
    this.#traffic.bytesSent += header.length + report.length;
  }

  /** Pauses the socket unless a call is waiting for input. A closed channel's socket is left to `endSocket`. */
  #adjustReading(): void {
    if (this.#failure !== undefined) return;
    const awaitsReports = this.#sender && this.#reports && this.#reader.pendingBytes < READ_AHEAD_BYTES_MAX;
    if (this.#receiver || awaitsReports) this.#socket.resume();
    else this.#socket.pause();
  }

  #onEnd(): void {
    this.#peerEnded = true;
    if (this.#receiver === undefined) return;
    const atEnd = this.#tryRead(() => this.#atEnd());
    this.#takeReceiver()?.resolve(atEnd);
  }

  #onClose(): void {
    clearTimeout(this.#expiryTimer);
    if (this.#peerEnded) this.#sender?.reject(this.#endedByPeer());
    else this.#fail(connectionFailure(undefined, this.partner));
  }

  #readFrame(): Uint8Array | undefined {
    const payload = this.#tryRead(() => this.#reader.next());
    if (this.#failure !== undefined) throw this.#failure;
    return payload;
  }

  /** Runs `read`, and closes the channel if it throws a framing error. */
  #tryRead(read: () => Uint8Array | undefined): Uint8Array | undefined {
    try {
      return read();
    } catch (error) {
      this.#fail(closedBecause(error));
      return undefined;
    }
  }

  #atEnd(): undefined {
    if (this.#reader.pendingBytes === 0) return undefined;
    throw new ProtocolError("connection_lost", `${this.partner} closed the connection in the middle of a frame.`, {
      blame: "network",
    });
  }

  #receiveDeadline(idle: boolean, idleTimeoutMs = this.#limits.idleTimeoutMs): Deadline {
    if (idle) return this.#deadline(idleTimeoutMs, "sent nothing for");
    const silence = this.#hasFixedDeadlines ? "did not send a complete frame within" : "sent nothing for";
    return this.#deadline(this.#limits.frameTimeoutMs, silence);
  }

  /** Starts a deadline that closes the channel. `silence` describes the partner's failure in the error message. */
  #deadline(timeoutMs: number, silence: string): Deadline {
    return new Deadline(timeoutMs, (isTooSlow) => {
      const message = isTooSlow
        ? `The connection to ${this.partner} carried less than the minimum of ${BYTES_PER_SECOND_MIN} bytes per second.`
        : `${this.partner} ${silence} ${timeoutMs} ms.`;
      this.#fail(timedOut(message));
    });
  }

  #takeReceiver(): Receiver | undefined {
    const receiver = this.#receiver;
    if (receiver === undefined) return undefined;
    this.#receiver = undefined;
    receiver.deadline.cancel();
    this.#adjustReading();
    return receiver;
  }

  /** Buffers a small frame until the end of this event loop tick. If the write fails later, the channel is closed. */
  #hold(pieces: readonly Uint8Array[]): void {
    if (!this.#isHolding) {
      this.#isHolding = true;
      this.#socket.cork();
      process.nextTick(() => this.flush());
    }
    this.#socket.write(Buffer.concat(pieces));
  }

  async #write(pieces: readonly Uint8Array[]): Promise<void> {
    const silence = this.#reports ? "read nothing for" : "did not read a frame within";
    const deadline = this.#deadline(this.#limits.frameTimeoutMs, silence);
    try {
      await new Promise<void>((resolve, reject) => {
        this.#sender = { reject, deadline };
        this.#adjustReading();
        this.#writeCorked(pieces, (error) => {
          if (error) reject(this.#failure ?? connectionFailure(error, this.partner));
          else resolve();
        });
      });
    } finally {
      deadline.cancel();
      this.#sender = undefined;
      this.#adjustReading();
    }
  }

  #writeCorked(pieces: readonly Uint8Array[], done: (error?: Error | null) => void): void {
    const last = pieces.length - 1;
    this.#socket.cork();
    for (const [index, piece] of pieces.entries()) {
      if (index === last) this.#socket.write(piece, done);
      else this.#socket.write(piece);
    }
    this.#socket.uncork();
  }

  /** Rejects the pending calls in both directions and destroys the socket. */
  #fail(error: ProtocolError): void {
    if (this.#failure === undefined) this.#stop(error, false);
    this.#socket.destroy();
  }

  #stop(error: ProtocolError, isClean: boolean): void {
    this.#failure = error;
    clearTimeout(this.#expiryTimer);
    this.#takeReceiver()?.reject(error);
    if (!isClean) this.#sender?.reject(error);
  }

  #endedByPeer(): ProtocolError {
    return new ProtocolError("connection_lost", `${this.partner} has closed the connection.`, { blame: "network" });
  }

  #watchExpiry(): void {
    const leftMs = this.pin.validToMs - this.#nowMs();
    if (leftMs < 0) {
      void this.close(certificateExpired(this.pin));
      return;
    }
    this.#expiryTimer = setTimeout(() => this.#watchExpiry(), Math.min(leftMs + 1, EXPIRY_CHECK_MS));
    this.#expiryTimer.unref();
  }
}

const assertPayloadLength = (payloadBytes: number): void => {
  if (payloadBytes === 0) throw new ProtocolError("frame", "Cannot send an empty frame.", { blame: "caller" });
  if (payloadBytes > PAYLOAD_BYTES_MAX) {
    throw new ProtocolError(
      "frame_too_large",
      `Cannot send a frame of ${payloadBytes} bytes, because the limit is ${PAYLOAD_BYTES_MAX}.`,
      {
        blame: "caller",
      },
    );
  }
};

const timedOut = (message: string): ProtocolError =>
  new ProtocolError("timeout", message, { blame: "peer", retryable: true });

const closedBecause = (reason: unknown): ProtocolError => {
  if (reason instanceof ProtocolError) return reason;
  const message = reason instanceof Error ? `The channel was closed: ${reason.message}` : "The channel was closed.";
  return new ProtocolError("closed", message, { blame: "caller", cause: reason });
};
