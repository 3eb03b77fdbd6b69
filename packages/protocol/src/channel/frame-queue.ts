import { ProtocolError } from "../protocol-error.js";

/** A bounded queue of the frames in transit in one direction. `put` waits while the queue is full. */
export class FrameQueue {
  readonly #frames: Uint8Array[] = [];
  #writer: Waiting<void> | undefined;
  #reader: Waiting<Uint8Array | undefined> | undefined;
  #closedToWriter: Error | undefined;
  /** The error or clean close that is reported to the reader once it has read the remaining frames. */
  #closedToReader: { readonly error: Error | undefined } | undefined;

  constructor(private readonly framesMax: number) {}

  /**
   * Adds a frame, and resolves when the queue can accept another frame. Throws if the queue is closed or a `put` is
   * pending.
   */
  put(frame: Uint8Array): Promise<void> {
    if (this.#closedToWriter) throw this.#closedToWriter;
    if (this.#writer) throw twoAtOnce("send");
    if (this.#reader) {
      this.#reader.resolve(frame);
      this.#reader = undefined;
      return Promise.resolve();
    }
    this.#frames.push(frame);
    if (this.#frames.length < this.framesMax) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#writer = { resolve, reject };
    });
  }

  async take(): Promise<Uint8Array | undefined> {
    if (this.#reader) throw twoAtOnce("receive");
    const frame = this.#frames.shift();
    if (frame) {
      this.#writer?.resolve();
      this.#writer = undefined;
      return frame;
    }
    if (this.#closedToReader?.error) throw this.#closedToReader.error;
    if (this.#closedToReader) return undefined;
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject };
    });
  }

  /**
   * Closes the writing side. The reader still receives the queued frames, followed by `readerError` or a clean close.
   */
  finish(writerError: Error, readerError: Error | undefined): void {
    this.#closeWriter(writerError);
    if (this.#closedToReader) return;
    this.#closedToReader = { error: readerError };
    if (readerError) this.#reader?.reject(readerError);
    else this.#reader?.resolve(undefined);
    this.#reader = undefined;
  }

  /** Closes the reading side and discards the queued frames. */
  abandon(readerError: Error, writerError: Error): void {
    this.#frames.length = 0;
    this.#closedToReader = { error: readerError };
    this.#reader?.reject(readerError);
    this.#reader = undefined;
    this.#closeWriter(writerError);
  }

  #closeWriter(error: Error): void {
    this.#closedToWriter ??= error;
    this.#writer?.reject(error);
    this.#writer = undefined;
  }
}

interface Waiting<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (error: Error) => void;
}

const twoAtOnce = (call: string): ProtocolError =>
  new ProtocolError(
    "unexpected_message",
    `${call}() was called while another ${call}() was pending. Await each call before making the next.`,
    {
      blame: "caller",
    },
  );
