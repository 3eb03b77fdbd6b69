import { onAbort } from "@concordat/replica/portable";
import type { ClientPorts } from "./api/client.js";

/** The device's clock and random number generator. */
export const systemPorts: ClientPorts = {
  clock: {
    wallMicros: () => Date.now() * 1_000,
    sleep: (ms, signal, isIdle) =>
      new Promise((resolve) => {
        const timer = setTimeout(() => {
          release?.();
          resolve();
        }, ms);
        // Only Node.js has this method.
        if (isIdle) Object(timer).unref?.();
        const release =
          signal &&
          onAbort(signal, () => {
            clearTimeout(timer);
            resolve();
          });
      }),
  },
  random: { bytes: (length) => crypto.getRandomValues(new Uint8Array(length)) },
};
