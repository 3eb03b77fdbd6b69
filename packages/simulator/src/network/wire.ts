import { type Channel, type FrameReader, ProtocolError } from "@concordat/protocol";
import type { Power } from "../node/power.js";
import type { Trace } from "../world/trace.js";
import type { VirtualTime } from "../world/virtual-time.js";
import type { HostileFrame } from "./hostile-frame.js";
import type { Way } from "./way.js";

/** A fault for the next frame between two nodes. */
export type Ambush =
  | { readonly kind: "cut" | "stall"; readonly way: Way; readonly afterBytes: number }
  | { readonly kind: "hostile"; readonly way: Way; readonly frame: HostileFrame };

export type NetworkFault = "cut" | "frame-lost" | "frame-delayed" | "hostile-frame" | "partitioned";

export interface Endpoint {
  readonly index: number;
  readonly origin: string;
  readonly power: Power;
}

export interface Listener extends Endpoint {
  readonly accept: (channel: Channel) => void;
  /** Accepts a connection that the partner has opened so that this node can pull. */
  readonly onCall: (channel: Channel) => void;
}

export interface NetworkContext {
  readonly time: VirtualTime;
  readonly trace: Trace;
  readonly seed: number;
  /** The minimum and maximum one-way latency. */
  readonly latencyMs: readonly [number, number];
  readonly deadlines: NetworkDeadlines;
  /** Returns the process that is currently running on a node. */
  readonly listenerAt: (index: number) => Listener | undefined;
  readonly onFault: (fault: NetworkFault) => void;
  readonly onFrame: (to: number, bytes: number) => void;
  /** Called when a node has accepted a hostile frame. */
  readonly onUnrefused: (at: number, partner: string) => void;
}

export interface NetworkDeadlines {
  readonly handshakeMs: number;
  readonly frameMs: number;
  readonly idleMs: number;
}

/** The network interface that both ends of a connection use. */
export interface Wire {
  readonly context: NetworkContext;
  /** Returns the latency of one frame in milliseconds. */
  latency(from: number, to: number): number;
  isSlow(from: number, to: number): boolean;
  isBlocked(from: number, to: number): boolean;
  /** Removes and returns the next pending fault for this direction. */
  takeAmbush(from: number, to: number, way: Way): Ambush | undefined;
  noteFramesWaiting(frames: number): void;
}

export interface Receiver {
  readonly isClosed: boolean;
  arrive(bytes: Uint8Array, reader: FrameReader): void;
  finish(): void;
  break(error: Error): void;
  /** Announces that the next frame is hostile, and that this end must reject it. */
  expectRefusal(): void;
  /** Called when the partner has read a frame that this end sent. */
  taken(): void;
}

export const lost = (
  code: "closed" | "timeout" | "connection_refused" | "connection_lost",
  message: string,
): ProtocolError =>
  new ProtocolError(code, message, { blame: code === "closed" ? "caller" : "network", retryable: true });
