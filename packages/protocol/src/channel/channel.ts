/**
 * A connection to one authenticated partner that carries complete payloads, in order, in both directions. `connectTls`,
 * `listenTls` and `channelPair` provide implementations.
 *
 * Only one `send` and one `receive` may be pending at a time. The channel enforces timeouts, frame limits and
 * authentication. A violation closes the channel, and calls in both directions then reject with the same
 * `ProtocolError`.
 */
export interface Channel {
  /** The partner's origin, as configured. */
  readonly partner: string;
  readonly traffic: Traffic;
  /** The partner's authenticated certificate in DER, if the transport uses certificates. */
  readonly peerCertificate?: Uint8Array | undefined;

  /**
   * Sends one frame whose payload is the concatenation of `parts`. Resolves when the channel can accept another frame.
   * Until then, do not call `send` again or modify the bytes.
   */
  send(parts: readonly Uint8Array[]): Promise<void>;

  /** Immediately sends any frames that `send` has buffered in order to batch them. */
  flush?(): void;

  /**
   * Returns the payload of the next frame, or `undefined` after a clean close. The caller owns the payload.
   *
   * @param options.idle Set this if no reply is outstanding, to apply the idle timeout instead of the frame timeout.
   * @param options.idleTimeoutMs Replaces the channel's idle timeout for this call.
   */
  receive(options?: { readonly idle?: boolean; readonly idleTimeoutMs?: number }): Promise<Uint8Array | undefined>;

  /**
   * Enables compression, after the partner has announced that it supports it. The channel decides which frames to
   * compress. A channel that has this method must also decompress received frames.
   *
   * @param bytesPerSecondMax The bandwidth limit that the caller applies to the connection.
   */
  compress?(bytesPerSecondMax?: number): void;

  /**
   * Enables progress reports, after both sides have announced that they support them. The channel then tells the
   * partner how much it has read, so that the sender of a slow transfer does not time out. `receive` never returns a
   * report.
   */
  reportProgress?(): void;

  /**
   * Releases the payload that contains `bytes`, so that its memory can be reused. Calling this is optional, because the
   * garbage collector also frees payloads.
   */
  release?(bytes: Uint8Array): void;

  /**
   * Closes the connection after delivering the frames already sent. The close is clean unless `reason` is given. Never
   * rejects.
   */
  close(reason?: Error): Promise<void>;
}

/** The bytes transferred since the channel opened, including frame headers but excluding TLS overhead. */
export interface Traffic {
  readonly bytesSent: number;
  readonly bytesReceived: number;
}
