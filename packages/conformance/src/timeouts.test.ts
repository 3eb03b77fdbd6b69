import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { helloMessage, message, TYPE } from "./message.js";
import { runConformance } from "./run-conformance.js";
import { type Connection, HandshakeRefused, Silence, Unreachable, type Wire } from "./wire.js";

// The timeouts are those of `concordat conformance`. They pass on a simulated clock.
const [REPLY_MS, HANDSHAKE_MS, WAIT_MS] = [5_000, 10_000, 30_000];
const HELLO = helloMessage({ domain: "11".repeat(16), server: "22".repeat(16), clockMicros: 1 });

let elapsedMs = 0;

const timeOut = (ms: number): Silence => {
  elapsedMs += ms;
  return new Silence(`the peer sent nothing for ${ms} ms`);
};

/** Opens connections on which the peer sends `payloads`, and then falls silent. `undefined` closes a connection. */
const sending =
  (...payloads: (Uint8Array | undefined)[]) =>
  async (): Promise<Connection> => {
    const left = [...payloads];
    elapsedMs += 100;
    return {
      certificate: {
        isPinned: true,
        isAuthority: false,
        isSelfSigned: true,
        isEd25519: true,
        isValidNow: true,
        hasAlternativeName: true,
      },
      ticket: undefined,
      isResumed: false,
      write: async () => undefined,
      end: async () => undefined,
      receive: async (timeoutMs = REPLY_MS) => (left.length > 0 ? left.shift() : Promise.reject(timeOut(timeoutMs))),
    };
  };

const SUPPLIERS: readonly [string, Wire["connect"], string][] = [
  [
    "never connects",
    () => Promise.reject(new Unreachable("no connection", { cause: timeOut(WAIT_MS) })),
    "no connection",
  ],
  [
    "stalls the handshake",
    () => Promise.reject(new HandshakeRefused("no handshake", { cause: timeOut(HANDSHAKE_MS) })),
    "no handshake",
  ],
  ["sends nothing", sending(), "expected Hello before"],
  ["sends only Hello", sending(HELLO), "expected Pong"],
];

const CONSUMERS: readonly [string, Wire["accept"], string][] = [
  ["never connects", async (timeoutMs) => void timeOut(timeoutMs), "did not connect"],
  ["sends nothing", sending(), "expected Hello,"],
  ["sends only Hello", sending(HELLO), "expected Incremental"],
  ["closes every connection", sending(undefined, undefined), "did not send Hello"],
  ["only subscribes", sending(HELLO, message(TYPE.subscribe), undefined), "did not send Incremental"],
];

for (const [supplier, connect, supplierReason] of SUPPLIERS) {
  test.each(CONSUMERS)(
    `a run ends within two minutes if the supplier ${supplier} and the consumer %s`,
    async (_, accept, consumerReason) => {
      elapsedMs = 0;
      const clockMicros = (): number => 1_800_000_000_000_000 + elapsedMs * 1_000;
      const { results, cleanUp } = await runConformance({
        wire: { connect, accept },
        clockMicros,
        randomBytes,
        waitMs: WAIT_MS,
      });
      expect(elapsedMs).toBeLessThan(120_000);
      expect(cleanUp).toEqual({ deleted: 0, left: 0 });
      for (const [role, reason] of Object.entries({ supplier: supplierReason, consumer: consumerReason }))
        expect(results).toContainEqual(expect.objectContaining({ role, reason: expect.stringContaining(reason) }));
    },
  );
}
