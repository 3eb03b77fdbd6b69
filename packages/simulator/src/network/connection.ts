import { Direction } from "./direction.js";
import { SimulatedChannel } from "./simulated-channel.js";
import type { Way } from "./way.js";
import { type Endpoint, lost, type Wire } from "./wire.js";

/** A TCP connection between two processes: an ordered byte stream in each direction. */
export class Connection {
  readonly near: SimulatedChannel;
  readonly far: SimulatedChannel;
  readonly #onEnded: (connection: Connection) => void;
  readonly #directions: Readonly<Record<Way, Direction>>;

  /** @param isCall Whether `to` pulls over the connection, although `from` opened it. */
  constructor(network: Wire, from: Endpoint, to: Endpoint, isCall: boolean, onEnded: (connection: Connection) => void) {
    this.#onEnded = onEnded;
    const request = new Direction(network, from, to, "request", isCall, () => this.#fail());
    const reply = new Direction(network, to, from, "reply", isCall, () => this.#fail());
    this.#directions = { request, reply };
    const onClosed = (): void => {
      if (this.near.isClosed && this.far.isClosed) onEnded(this);
    };
    this.near = new SimulatedChannel(network, from, to.origin, request, onClosed);
    this.far = new SimulatedChannel(network, to, from.origin, reply, onClosed);
    request.receiver = this.far;
    reply.receiver = this.near;
  }

  releaseHeld(): void {
    this.#directions.request.releaseHeld();
    this.#directions.reply.releaseHeld();
  }

  /**
   * Delivers the bytes that a partition delayed. Lost bytes are not resent, so a connection that lost bytes still times
   * out.
   */
  heal(): void {
    this.releaseHeld();
  }

  processEnded(endpoint: Endpoint, isSilent: boolean): void {
    if (endpoint !== this.near.owner && endpoint !== this.far.owner) return;
    const [gone, left, way] =
      endpoint === this.near.owner
        ? [this.near, this.far, this.#directions.request]
        : [this.far, this.near, this.#directions.reply];
    gone.vanish();
    if (isSilent) way.stall();
    else way.carry({ kind: "reset" });
    if (left.isClosed) this.#onEnded(this);
  }

  #fail(): void {
    for (const channel of [this.near, this.far]) channel.break(lost("connection_lost", "the connection broke"));
  }
}
