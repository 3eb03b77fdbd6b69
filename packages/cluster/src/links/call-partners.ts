import { setTimeout as wait } from "node:timers/promises";
import { parseOrigin } from "@concordat/config";
import { type Channel, keepCalling } from "@concordat/protocol";
import type { TlsListener } from "@concordat/protocol/tls";
import type { NodeCertificates } from "../renewal/node-certificates.js";
import { connectTo } from "./dial-partner.js";
import type { SpreadDialling } from "./spread-dialling.js";

interface Call {
  readonly pins: readonly Uint8Array[];
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}

const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 10_000;

/**
 * Replaces the listener on an outbound-only node. Connects to every partner that may pull from this node, and lets the
 * partner pull over that connection. The first connections are opened by the first `update`, and a change of identity
 * reopens all connections. No connection is opened after `close`.
 *
 * @param serve supplies changes over a connection, and resolves when the connection closes
 * @param isFutile returns whether a connection to a partner is known to fail, and should not be retried yet
 * @internal
 */
export const callPartners = (
  certificates: NodeCertificates,
  serve: (channel: Channel) => Promise<void>,
  dialling: SpreadDialling,
  isFutile: (partner: string) => boolean = () => false,
): TlsListener => {
  let isClosed = false;
  const calls = new Map<string, Call>();
  const begin = (partner: string, pins: readonly Uint8Array[]): void => {
    const parsed = parseOrigin(partner);
    if (!parsed.ok || isClosed) return;
    const stop = new AbortController();
    const { signal } = stop;
    const ended = keepCalling({
      connect: () =>
        dialling.dial(partner, signal, (queueTimeoutMs) =>
          connectTo(parsed.origin, { certificates, pins, queueTimeoutMs, signal, supplies: true }),
        ),
      onChannel: (channel) => {
        const close = (): void => void channel.close();
        signal.addEventListener("abort", close);
        if (signal.aborted) close();
        return serve(channel).finally(() => signal.removeEventListener("abort", close));
      },
      // A full node pulls from a site over one connection only.
      keepsSpare: () => !dialling.isSite,
      pause: async (failures) => {
        const mostMs = Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** Math.min(failures, 10));
        do await wait(mostMs * (0.5 + Math.random() / 2), undefined, { signal }).catch(() => undefined);
        while (!signal.aborted && isFutile(partner));
      },
      signal,
    });
    calls.set(partner, { pins, stop, ended });
  };
  const end = (partner: string): Promise<void> | undefined => {
    const call = calls.get(partner);
    calls.delete(partner);
    call?.stop.abort();
    return call?.ended;
  };
  return {
    address: { host: "", port: 0 },
    update: ({ identity, partners = new Map([...calls].map(([partner, { pins }]) => [partner, pins])) }) => {
      for (const [partner, { pins }] of calls)
        if (identity !== undefined || !isSame(pins, partners.get(partner))) void end(partner);
      for (const [partner, pins] of partners) if (!calls.has(partner)) begin(partner, pins);
    },
    close: async () => {
      isClosed = true;
      await Promise.all([...calls.keys()].map(end));
    },
  };
};

const isSame = (some: readonly Uint8Array[], others: readonly Uint8Array[] = []): boolean =>
  some.length === others.length && some.every((der, at) => Buffer.from(der).equals(others[at] as Uint8Array));
