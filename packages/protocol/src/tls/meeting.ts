import { TLSSocket } from "node:tls";
import { isNodeCertificate } from "@concordat/identity";
import type { Channel } from "../channel/channel.js";
import { checkPeer, type PeerFacts, type PeerVerdict } from "./check-peer.js";
import { parsePins } from "./pin.js";
import { TlsChannel, type TlsChannelOptions } from "./tls-channel.js";
import { APPLICATION_PROTOCOL, MEETING_PROTOCOL } from "./tls-identity.js";

/**
 * The frame limit for incoming connections from unpinned nodes. It is small, because any client can send such a frame.
 */
export const MEETING_FRAME_BYTES_MAX = 512 * 1024;

/**
 * A connection to a node whose certificate may not be pinned. The node has proven that it holds the certificate's
 * private key, but is not trusted yet.
 */
export interface Meeting extends Channel {
  readonly peerCertificate: Uint8Array;
  /**
   * This is `false` if the peer's certificate is not valid yet, which means that either this node's clock or the peer's
   * clock is wrong.
   */
  readonly isPeerValidNow: boolean;
  /** Derives a 32-byte secret for the given `label` that only the two ends of this connection know (RFC 8446, 7.5). */
  exportKey(label: string): Uint8Array;
}

/**
 * Returns whether this runtime supports `Meeting.exportKey`, which is needed to join a cluster. Deno does not.
 *
 * @internal
 */
export const canExportKeys = (): boolean => typeof TLSSocket.prototype.exportKeyingMaterial === "function";

export class TlsMeeting extends TlsChannel implements Meeting {
  readonly isPeerValidNow: boolean;
  readonly #tls: TLSSocket;

  constructor(options: TlsChannelOptions) {
    super({ ...options, hasFixedDeadlines: true });
    this.isPeerValidNow = options.pin.validFromMs <= options.nowMs();
    this.#tls = options.socket;
  }

  exportKey(label: string): Uint8Array {
    return Uint8Array.from(this.#tls.exportKeyingMaterial(32, label, Buffer.alloc(0)));
  }
}

/**
 * Checks a peer whose certificate is not pinned. It performs the same checks as `checkPeer`, except for the identity
 * check.
 */
export const checkStranger = (facts: PeerFacts, peer: string, nowMs: number): PeerVerdict => {
  const { certificate, applicationProtocol } = facts;
  if (applicationProtocol !== MEETING_PROTOCOL || certificate === undefined) return checkPeer(facts, new Map(), nowMs);
  const pins = parsePins(new Map([[peer, [certificate.raw]]]));
  return checkPeer({ ...facts, applicationProtocol: APPLICATION_PROTOCOL }, pins, nowMs);
};

/** Accepts a certificate whose only fault is its validity period, and keeps its expiry from closing the connection. */
export const ignoringValidity = (verdict: PeerVerdict): PeerVerdict =>
  verdict.kind === "not-valid-now" && isNodeCertificate(verdict.pin.der)
    ? { kind: "trusted", pin: { ...verdict.pin, validToMs: Number.POSITIVE_INFINITY } }
    : verdict;
