import {
  type Channel,
  DEFAULT_LIMITS,
  decodeMessage,
  encodeMessage,
  type Message,
  ProtocolError,
} from "@concordat/protocol";

/** Interrupts a connection after the consumer has received a number of frames. */
export interface Cut {
  readonly afterFrames?: number | undefined;
}

export const cutAfter = (channel: Channel, frames: number): Channel => {
  let left = frames;
  return wrapped(channel, {
    receive: async (options) => {
      left -= 1;
      if (left >= 0) return channel.receive(options);
      const lost = new ProtocolError("connection_lost", "the test cut the network", { blame: "network" });
      await channel.close(lost);
      throw lost;
    },
  });
};

/** Changes each message from the supplier, as a faulty partner would. */
export const tampered = (channel: Channel, change: (message: Message) => Message): Channel =>
  wrapped(channel, {
    receive: async (options) => {
      const payload = await channel.receive(options);
      if (payload === undefined) return undefined;
      return joined(encodeMessage(change(decodeMessage(payload, "reply", DEFAULT_LIMITS))));
    },
  });

/** Delivers each message to the consumer once `until` has resolved for it. */
export const held = (channel: Channel, until: (message: Message) => Promise<void> | undefined): Channel =>
  wrapped(channel, {
    receive: async (options) => {
      const payload = await channel.receive(options);
      if (payload) await until(decodeMessage(payload, "reply", DEFAULT_LIMITS));
      return payload;
    },
  });

/**
 * Removes the feature `removed`, or all features, from both hellos, so that each side treats the other as a peer
 * that lacks them.
 */
export const withoutFeatures = (channel: Channel, removed?: string): Channel => {
  const isKept = (feature: string): boolean => removed !== undefined && feature !== removed;
  const reduced = (message: Message): Message =>
    message.type === "hello" ? { ...message, features: message.features.filter(isKept) } : message;
  return wrapped(tampered(channel, reduced), {
    send: (parts) => channel.send(encodeMessage(reduced(decodeMessage(joined(parts), "request", DEFAULT_LIMITS)))),
  });
};

/** Passes each message that the consumer receives to `see`. */
export const observed = (channel: Channel, see: (message: Message) => void): Channel =>
  tampered(channel, (message) => {
    see(message);
    return message;
  });

export const wrapped = (channel: Channel, change: Partial<Channel>): Channel => ({
  partner: channel.partner,
  get traffic() {
    return channel.traffic;
  },
  send: (parts) => channel.send(parts),
  receive: (options) => channel.receive(options),
  close: (reason) => channel.close(reason),
  ...change,
});

const joined = (parts: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
};
