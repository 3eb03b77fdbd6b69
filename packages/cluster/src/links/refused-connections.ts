import type { TlsRefusal } from "@concordat/protocol/tls";

export interface RefusedConnection {
  /** The code of the `ProtocolError`. */
  readonly code: string;
  /** What was expected and what was received, for the last refusal. */
  readonly message: string;
  readonly from: string;
  /** The partner, if the client proved to have its key. */
  readonly partner: string | undefined;
  /** Of the certificate that the client showed. */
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

/** Holds a limited number. */
export class RefusedConnections {
  readonly #byKind = new Map<string, Remembered>();

  /** @returns whether to log the refusal: the first of its kind, and then one a minute */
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

  /** Forgets refusals of this partner or certificate, because it is accepted now. */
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

/** The message without the client's port, which differs each time. */
const kindOf = (message: string, remoteAddress: string): string =>
  remoteAddress === ""
    ? message
    : message
        .split(remoteAddress)
        .map((part) => part.replace(/^\]?:\d+/, ""))
        .join(remoteAddress);
