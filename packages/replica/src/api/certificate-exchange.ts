import type { Channel, HelloCertificates } from "@concordat/protocol";

/** Identifies the other end of a connection by its origin and the certificate that it presented. */
export type ConnectionPeer = Pick<Channel, "partner" | "peerCertificate">;

/** The certificates that a partner announced in its hello, and the connection on which they arrived. */
export interface HelloHeard extends ConnectionPeer {
  readonly certificates: HelloCertificates | undefined;
  /** Whether this node opened the connection. */
  readonly dialled: boolean;
}

/**
 * Exchanges certificates with partners in the `Hello` message. The replica only transports the certificates. Neither
 * function may throw.
 */
export interface CertificateExchange {
  /** Returns the certificates to announce to the partner with this origin. */
  readonly tell: (origin: string) => HelloCertificates | undefined;
  /** Receives the certificates that a partner has announced. */
  readonly hear: (heard: HelloHeard) => void;
}

/** The network layer of a replica. See `Replica.attach`. */
export interface ReplicaNetwork {
  readonly certificates: CertificateExchange;
  /** Stops accepting connections. Called when the replica closes. */
  close(): Promise<void>;
  /**
   * Returns whether the network is running and has set the replica's partners.
   *
   * @internal
   */
  readonly isOpen?: () => boolean;
}
