import type { TlsRefusal } from "@concordat/protocol/tls";

/**
 * A group of refused connections that share a reason and a remote address.
 *
 * @internal
 */
export interface RefusedConnection {
  /** The code of the `ProtocolError`. */
  readonly code: string;
  /** The error message of the most recent refusal, which states what was expected and what was received. */
  readonly message: string;
  readonly from: string;
  /** The partner's origin, if the client proved that it has that partner's key. */
  readonly partner: string | undefined;
  /** The fingerprint of the certificate that the client presented. */
  readonly fingerprintSha256: string | undefined;
  readonly count: number;
  readonly firstAtMs: number;
  readonly lastAtMs: number;
}

interface Remembered extends RefusedConnection {
  readonly toldAtMs: number;
}

const KINDS_MAX = 16;
const REMIND_AFTER_MS = 60_000;

/**
 * Records a bounded number of recently refused connections, grouped by reason and address.
 *
 * @internal
 */
export class RefusedConnections {
  readonly #byKind = new Map<string, Remembered>();

  /**
   * Records a refusal, and returns whether to log it. The first refusal in each group is logged, and after that at most
   * one per minute.
   */
  note({ error, remoteAddress, partner, fingerprintSha256 }: TlsRefusal, nowMs: number): boolean {
    const key = kindOf(error.message, remoteAddress);
    const known = this.#byKind.get(key);
    const tell = known === undefined || nowMs - known.toldAtMs >= REMIND_AFTER_MS;
    this.#byKind.delete(key);
    this.#byKind.set(key, {
      code: error.code,
      message: error.message,
      from: remoteAddress,
      partner,
      fingerprintSha256,
      count: (known?.count ?? 0) + 1,
      firstAtMs: known?.firstAtMs ?? nowMs,
      lastAtMs: nowMs,
      toldAtMs: tell ? nowMs : known.toldAtMs,
    });
    const [oldest] = this.#byKind.keys();
    if (this.#byKind.size > KINDS_MAX && oldest !== undefined) this.#byKind.delete(oldest);
    return tell;
  }

  /** Removes the recorded refusals for a partner or certificate that has since been accepted. */
  forget(partner: string, fingerprintSha256: string | undefined): void {
    for (const [key, one] of this.#byKind) {
      const isShown = fingerprintSha256 !== undefined && one.fingerprintSha256 === fingerprintSha256;
      if (isShown || one.partner === partner) this.#byKind.delete(key);
    }
  }

  list(): RefusedConnection[] {
    return [...this.#byKind.values()].reverse().map(({ toldAtMs: _, ...refused }) => refused);
  }
}

/** Removes the client's port from a message, because the port differs for each connection. */
const kindOf = (message: string, remoteAddress: string): string =>
  remoteAddress === ""
    ? message
    : message
        .split(remoteAddress)
        .map((part) => part.replace(/^\]?:\d+/, ""))
        .join(remoteAddress);
