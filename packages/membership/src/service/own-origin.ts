import { Buffer } from "node:buffer";
import { sameBytes } from "@concordat/crdt";
import { isCaller } from "../caller.js";
import type { MemberKey } from "../member-key.js";
import { profileOf } from "../membership.js";
import { type Meeting, receiveMessage, sendMessage } from "./conversation.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MembershipHost } from "./membership-host.js";

/** The TLS exporter label from which both ends of a connection derive the same connection ID. */
const CONNECTION_LABEL = "EXPORTER-concordat-connection-v1";

/** The number of rounds (about two minutes) to wait before repeating the clone check after it has passed. */
const ROUNDS_PER_LOOK = 12;

/**
 * Detects whether this machine is a clone. It is a clone if a different machine with the same certificate responds at
 * this node's origin.
 */
export class OwnOrigin {
  readonly #host: MembershipHost;
  readonly #kept: KeptMembership;
  /**
   * The IDs of incoming connections that used this node's own certificate. They come from this node itself or from a
   * clone.
   */
  readonly #arrived = new Set<string>();
  #original: { readonly origin: string; readonly key: MemberKey | undefined } | undefined;
  #roundsToLook = 0;

  constructor(host: MembershipHost, kept: KeptMembership) {
    this.#host = host;
    this.#kept = kept;
  }

  /** The origin at which the original machine responds. It is cleared when this node joins as a different member. */
  get original(): string | undefined {
    return this.#original?.key === this.#kept.key ? this.#original?.origin : undefined;
  }

  noteArrival(meeting: Meeting): void {
    if (!this.#isOwn(meeting)) return;
    this.#arrived.add(nameOf(meeting));
    // Cap the size of the set, because nothing else removes the IDs of a clone's connections.
    const [first = ""] = this.#arrived;
    if (this.#arrived.size > ARRIVALS_MAX) this.#arrived.delete(first);
  }

  /**
   * Connects to this node's configured origin and to its published origin, and checks whether a different machine
   * responds with this node's certificate. Never rejects.
   */
  async look(): Promise<void> {
    const { state } = this.#kept;
    const known = state && profileOf(state.membership, state.secret.key)?.content.origin;
    const origins = [...new Set([this.#host.whereabouts().origin, known ?? ""])].filter((one) => !isCaller(one));
    const found = await Promise.all(origins.map((origin) => this.#lookAt(origin)));
    this.#roundsToLook = found.every(Boolean) ? ROUNDS_PER_LOOK : 0;
  }

  /**
   * Runs the clone check (`look`), unless a recent check confirmed that this node responds at its own origin. Call this
   * once per round.
   */
  async lookIfDue(): Promise<void> {
    if (this.#roundsToLook > 0) this.#roundsToLook -= 1;
    else await this.look();
  }

  /**
   * Records that this node has just created a cluster with a new key. No other machine can have a copy of that key yet.
   */
  noteFounded(): void {
    this.#roundsToLook = ROUNDS_PER_LOOK;
  }

  /** Returns whether this node itself responds at `origin`. */
  async #lookAt(origin: string): Promise<boolean> {
    const shown = (): Uint8Array => this.#host.whereabouts().certificates[0] as Uint8Array;
    try {
      const before = shown();
      const meeting = await this.#host.connect(origin);
      try {
        if (!this.#isOwn(meeting)) return false;
        const key = this.#kept.key ?? NOBODY;
        await sendMessage(meeting, { kind: "meet", key, credentials: [], announced: new Uint8Array() });
        // If this node has connected to itself, its listener has recorded the connection by the time the response
        // arrives.
        if ((await receiveMessage(meeting)) === undefined) return false;
        const isItself = this.#arrived.delete(nameOf(meeting));
        // If the certificate was renewed during the check, the result is unreliable, because the listener no longer
        // recognises the old certificate as its own.
        if (!sameBytes(before, shown())) return false;
        if (!isItself) this.#original = { origin, key: this.#kept.key };
        else if (this.#original?.origin === origin) this.#original = undefined;
        return isItself;
      } finally {
        await meeting.close();
      }
    } catch (error) {
      this.#host.onFailure(origin, error);
      return false;
    }
  }

  #isOwn({ peerCertificate }: Meeting): boolean {
    return this.#host.whereabouts().certificates.some((der) => sameBytes(der, peerCertificate));
  }
}

const ARRIVALS_MAX = 64;

const NOBODY = "0".repeat(64) as MemberKey;

const nameOf = (meeting: Meeting): string => Buffer.from(meeting.exportKey(CONNECTION_LABEL)).toString("hex");
