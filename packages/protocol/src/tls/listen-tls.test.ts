import { spawn } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import type { Socket } from "node:net";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { isWindows } from "../../../../scripts/testing/platform-limits.js";
import { frameHeader } from "../channel/frame.js";
import { DEFAULT_LIMITS } from "../limits.js";
import type { MadeCertificate } from "./testing/certificate-maker.js";
import { CONSUMER, closed, type Served, TlsFixture } from "./testing/tls-fixture.js";

const fixture = new TlsFixture();
afterEach(() => fixture.closeAll());
afterAll(() => fixture.dispose());

const OTHER = "repl://other.example:8444";

const portOf = (served: Served): number => served.listener.address.port;

/** Connects as a consumer with the given certificate, and returns the received data. It is empty after a rejection. */
const connectAs = async (served: Served, options: ConnectionOptions | MadeCertificate = {}): Promise<Buffer> => {
  const tls = "der" in options ? { cert: options.certificatePem, key: options.privateKeyPem } : options;
  const socket = fixture.stranger(portOf(served), tls);
  const received: Buffer[] = [];
  socket.on("data", (bytes: Buffer) => received.push(bytes));
  await closed(socket);
  return Buffer.concat(received);
};

/** Waits for a connection to close, and returns its error, or `undefined` after a clean close. */
const failure = async (socket: TLSSocket): Promise<unknown> => {
  let broken: unknown;
  socket.on("error", (error) => {
    broken = error;
  });
  await closed(socket);
  return broken;
};

/** Checks that a pinned consumer can still connect. */
const expectServing = async (served: Served): Promise<void> => {
  const consumer = await fixture.connect(portOf(served));
  const supplier = await served.channels.next();
  await consumer.send([Uint8Array.of(1)]);
  expect(await supplier.receive()).toEqual(Uint8Array.of(1));
};

describe("unknown clients", () => {
  it("closes the connection cleanly if the client's certificate is not pinned, and reports the fingerprint", async () => {
    const served = await fixture.listen();
    const stranger = fixture.certificates.make();
    const consumer = await fixture.connect(portOf(served), { identity: stranger });
    // The consumer may send data before it is notified of the rejection. That data must not turn the clean close into a
    // TCP reset.
    await consumer.send([new Uint8Array(1_000)]).catch(() => {});
    expect(await consumer.receive()).toBeUndefined();
    const refusal = await served.refusals.next();
    expect(refusal).toMatchObject({ remoteAddress: "127.0.0.1", error: { code: "certificate_not_pinned" } });
    expect(refusal).not.toHaveProperty("partner");
    expect(refusal.error.message).toContain(`presented the certificate with fingerprint ${stranger.fingerprint}`);
    expect(served.channels.size).toBe(0);
    await expectServing(served);
  });

  it("suggests the likely partner name for a rejected client", async () => {
    const served = await fixture.listen();
    const named = fixture.certificates.make({ subjectAltName: "DNS:consumer.example" });
    const sameKey = fixture.certificates.make({ keyOf: fixture.consumer });
    for (const certificate of [named, sameKey]) {
      expect((await connectAs(served, certificate)).length).toBe(0);
      const { error, partner } = await served.refusals.next();
      // Several nodes may share a host name, so only a matching key identifies the partner.
      expect(error.message).toContain(
        certificate === sameKey
          ? `Expected the certificate with fingerprint ${fixture.consumer.fingerprint} for ${CONSUMER}, but got ${sameKey.fingerprint}`
          : `the same host name as ${CONSUMER}`,
      );
      expect(partner).toBe(certificate === sameKey ? CONSUMER : undefined);
    }
  });

  it("does not reveal the names of partners to an unknown client", async () => {
    const served = await fixture.listen();
    const client = spawn("openssl", ["s_client", "-alpn", "concordat/1", "-connect", `127.0.0.1:${portOf(served)}`]);
    fixture.onDispose(() => client.kill());
    client.stdin.end();
    const printed = Buffer.concat(await client.stdout.toArray()).toString();
    expect(printed).toContain("TLSv1.3");
    expect(printed).toContain("No client certificate CA names sent");
  });

  it("rejects a client without a certificate", async () => {
    const served = await fixture.listen();
    expect((await connectAs(served, { cert: "", key: "" })).length).toBe(0);
    expect(await served.refusals.next()).toMatchObject({ error: { code: "certificate_missing" } });
  });

  it("rejects every client if no partners are configured", async () => {
    const served = await fixture.listen({ partners: new Map() });
    await connectAs(served);
    expect(await served.refusals.next()).toMatchObject({ error: { code: "certificate_not_pinned" } });
  });

  it("rejects a TLS 1.2 client during the handshake", async () => {
    const served = await fixture.listen();
    const options = { minVersion: "TLSv1.2", maxVersion: "TLSv1.2", sigalgs: undefined } as const;
    const socket = fixture.stranger(portOf(served), options);
    expect(await failure(socket)).toMatchObject({ code: "ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION" });
    const { error } = await served.refusals.next();
    expect(error).toMatchObject({ code: "version", blame: "peer" });
    expect(error.message).toContain("this node supports only concordat/1 over TLS 1.3");
  });

  it("rejects a client whose key is not Ed25519, even if its certificate is pinned", async () => {
    const elliptic = fixture.certificates.make({ keyAlgorithm: "EC" });
    const served = await fixture.listen({ partners: new Map([[CONSUMER, [elliptic.der]]]) });
    await connectAs(served, { cert: elliptic.certificatePem, key: elliptic.privateKeyPem, sigalgs: undefined });
    // An OpenSSL client continues without a certificate. A BoringSSL client aborts the handshake instead.
    const { error } = await served.refusals.next();
    expect(`${error.code} ${error.message}`).toMatch(/^certificate_missing |does not support TLS 1\.3 with Ed25519/);
  });

  it("rejects a client without resetting the connection, however much data it has sent", async () => {
    const served = await fixture.listen({ partners: new Map() });
    const socket = fixture.stranger(portOf(served));
    socket.write(new Uint8Array(4 * 1024 * 1024));
    expect(await failure(socket)).toBeUndefined();
    expect(await served.refusals.next()).toMatchObject({ error: { code: "certificate_not_pinned" } });
  });

  it("rejects a client that offers a different application protocol or none", async () => {
    const served = await fixture.listen();
    await connectAs(served, { ALPNProtocols: ["concordat/2", "h2\n"] });
    const { error } = await served.refusals.next();
    expect(error).toMatchObject({ code: "version" });
    expect(error.message).toContain("offers concordat/2, h2?, but this node supports only concordat/1");
    await connectAs(served, { ALPNProtocols: undefined });
    expect((await served.refusals.next()).error.message).toContain("no application protocol");
  });

  it("does not let a client resume a TLS session", async () => {
    const served = await fixture.listen();
    const first = fixture.stranger(portOf(served));
    const [session] = await once(first, "session");
    await served.channels.next();
    const again = fixture.stranger(portOf(served), { session });
    await once(again, "secureConnect");
    expect(again.isSessionReused()).toBe(false);
    expect((await served.channels.next()).partner).toBe(CONSUMER);
  });

  it("reports clients that send plain HTTP, or that close or reset the connection immediately", async () => {
    const served = await fixture.listen();
    const http = fixture.tcp(portOf(served));
    http.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    await closed(http);
    const refusal = await served.refusals.next();
    expect(refusal).toMatchObject({ remoteAddress: "127.0.0.1", error: { code: "version" } });
    expect(refusal.error.message).toContain("plain HTTP");
    for (const end of ["end", "resetAndDestroy"] as const) {
      const socket = fixture.tcp(portOf(served));
      await once(socket, "connect");
      socket[end]();
      expect(await served.refusals.next()).toMatchObject({
        remoteAddress: "127.0.0.1",
        error: { code: "connection_lost" },
      });
    }
    await expectServing(served);
  });

  it("disconnects a client that does not finish the handshake in time", async () => {
    const served = await fixture.listen({ limits: { ...DEFAULT_LIMITS, handshakeTimeoutMs: 300 } });
    const silent = fixture.tcp(portOf(served));
    const trickling = fixture.tcp(portOf(served));
    // Send the start of a ClientHello, followed by one byte at a time.
    trickling.write(Uint8Array.of(0x16, 3, 1, 1, 0, 1, 0, 0, 0xfc, 3, 3));
    const trickle = setInterval(() => trickling.write("x"), 20);
    await Promise.all([closed(silent), closed(trickling)]).finally(() => clearInterval(trickle));
    for (let i = 0; i < 2; i += 1) {
      expect(await served.refusals.next()).toMatchObject({ remoteAddress: "127.0.0.1", error: { code: "timeout" } });
    }
    await expectServing(served);
  });

  it("resets a handshake that has timed out, because a clean close would mean a rejected certificate", async () => {
    const served = await fixture.listen({ limits: { ...DEFAULT_LIMITS, handshakeTimeoutMs: 50 } });
    const slow = fixture.tcp(portOf(served)).resume();
    await expect(once(slow, "end")).rejects.toMatchObject({ code: "ECONNRESET" });
  });
});

describe("many idle connections from unknown clients", () => {
  it("closes the oldest idle connections so that a partner can still connect", async () => {
    const served = await fixture.listen({ limits: { ...DEFAULT_LIMITS, handshakeTimeoutMs: 120_000 } });
    const silent = Array.from({ length: 300 }, () => fixture.tcp(portOf(served)));
    const first = silent[0] as Socket;
    await closed(first);
    expect(await served.refusals.next()).toMatchObject({ error: { code: "too_many_connections" } });
    await expectServing(served);
  });
});

describe("partners", () => {
  // Windows accepts several connections in one turn of the event loop.
  it.skipIf(isWindows)("runs only a few handshakes at a time when many partners connect at once", async () => {
    let [pending, pendingMax] = [0, 0];
    const onAccepted = (): void => {
      pending += 1;
      pendingMax = Math.max(pendingMax, pending);
    };
    const onChannel = (): void => {
      pending -= 1;
    };
    const served = await fixture.listen({ limits: { ...DEFAULT_LIMITS, connectionsPerPartnerMax: 64 }, onChannel });
    subscribe("net.server.socket", onAccepted);
    fixture.onDispose(() => unsubscribe("net.server.socket", onAccepted));
    await Promise.all(Array.from({ length: 64 }, () => fixture.connect(portOf(served))));
    expect(pendingMax).toBeGreaterThan(0);
    expect(pendingMax).toBeLessThanOrEqual(16);
  });

  it("identifies each partner by its certificate", async () => {
    const other = fixture.certificates.make();
    const partners = new Map([
      [CONSUMER, [fixture.consumer.der]],
      [OTHER, [other.der]],
    ]);
    const served = await fixture.listen({ partners });
    await fixture.connect(portOf(served), { identity: other });
    expect((await served.channels.next()).partner).toBe(OTHER);
    await fixture.connect(portOf(served));
    expect((await served.channels.next()).partner).toBe(CONSUMER);
  });

  it("accepts either certificate of a renewing partner, even if both have the same subject", async () => {
    const old = fixture.certificates.make({ subject: "renewing" });
    const renewed = fixture.certificates.make({ subject: "renewing" });
    const served = await fixture.listen({ partners: new Map([[CONSUMER, [old.der, renewed.der]]]) });
    for (const identity of [old, renewed]) {
      await fixture.connect(portOf(served), { identity });
      expect((await served.channels.next()).partner).toBe(CONSUMER);
    }
  });

  it("rejects and identifies a partner whose certificate has expired according to the system or caller's clock", async () => {
    const expired = fixture.certificates.make({ isExpired: true });
    const bySystem = await fixture.listen({ partners: new Map([[CONSUMER, [expired.der]]]) });
    await connectAs(bySystem, expired);
    expect(await bySystem.refusals.next()).toMatchObject({
      partner: CONSUMER,
      error: { code: "certificate_expired" },
    });
    const byCaller = await fixture.listen({ nowMs: () => fixture.consumer.validToMs + 1 });
    await connectAs(byCaller, fixture.consumer);
    const { error, partner } = await byCaller.refusals.next();
    expect(error).toMatchObject({ code: "certificate_expired", blame: "peer" });
    expect(error.message).toContain(fixture.consumer.fingerprint);
    expect(partner).toBe(CONSUMER);
  });

  it("rejects a pinned CA certificate and the certificates that it issues", async () => {
    const authority = fixture.certificates.make({ isAuthority: true, subject: "authority" });
    const issued = fixture.certificates.make({ issuer: authority });
    const served = await fixture.listen({ partners: new Map([[CONSUMER, [authority.der]]]) });
    await connectAs(served, issued);
    expect((await served.refusals.next()).error.message).toContain(issued.fingerprint);
    await connectAs(served, authority);
    expect((await served.refusals.next()).error.message).toContain("CA:TRUE");
  });

  it("limits the number of connections per partner, and frees a slot when a connection closes", async () => {
    const limits = { ...DEFAULT_LIMITS, connectionsPerPartnerMax: 2 };
    const served = await fixture.listen({ limits });
    const first = await fixture.connect(portOf(served));
    await fixture.connect(portOf(served));
    const supplier = await served.channels.next();
    await served.channels.next();
    const third = await fixture.connect(portOf(served));
    await expect(third.receive()).rejects.toMatchObject({ code: "connection_lost" });
    expect(await served.refusals.next()).toMatchObject({ partner: CONSUMER, error: { code: "too_many_connections" } });
    await Promise.all([first.close(), supplier.receive()]);
    await supplier.close();
    await fixture.connect(portOf(served));
    await served.channels.next();
  });
});

describe("update", () => {
  it("closes only the channels whose certificate is no longer pinned", async () => {
    const other = fixture.certificates.make();
    const served = await fixture.listen({
      partners: new Map([
        [CONSUMER, [fixture.consumer.der]],
        [OTHER, [other.der]],
      ]),
    });
    const dropped = await fixture.connect(portOf(served));
    const droppedHere = await served.channels.next();
    const kept = await fixture.connect(portOf(served), { identity: other });
    const keptHere = await served.channels.next();
    const waiting = expect(droppedHere.receive()).rejects.toMatchObject({
      code: "certificate_not_pinned",
      blame: "us",
    });
    served.listener.update({ partners: new Map([[OTHER, [other.der]]]) });
    await waiting;
    expect(await dropped.receive()).toBeUndefined();
    await kept.send([Uint8Array.of(1)]);
    expect(await keptHere.receive()).toEqual(Uint8Array.of(1));
    await connectAs(served);
    expect(await served.refusals.next()).toMatchObject({ error: { code: "certificate_not_pinned" } });
  });

  it("presents an updated identity to new connections, and still requires TLS 1.3", async () => {
    const served = await fixture.listen();
    const live = await fixture.connect(portOf(served));
    const liveHere = await served.channels.next();
    const renewed = fixture.certificates.make();
    served.listener.update({ identity: renewed });
    await fixture.connect(portOf(served), { pins: [renewed.der] });
    await served.channels.next();
    await live.send([Uint8Array.of(1)]);
    expect(await liveHere.receive()).toEqual(Uint8Array.of(1));
    await connectAs(served, { minVersion: "TLSv1.2", maxVersion: "TLSv1.2", sigalgs: undefined });
    expect(await served.refusals.next()).toMatchObject({ error: { code: "version" } });
  });

  it("keeps the previous partners if an update is invalid", async () => {
    const served = await fixture.listen();
    expect(() => served.listener.update({ partners: new Map([[OTHER, [Uint8Array.of(1)]]]) })).toThrow(TypeError);
    await expectServing(served);
  });
});

describe("an expiring certificate", () => {
  it("closes the channel when the consumer's certificate expires", async () => {
    let nowMs = fixture.consumer.validToMs - 200;
    const served = await fixture.listen({ nowMs: () => nowMs });
    await fixture.connect(portOf(served));
    const supplier = await served.channels.next();
    nowMs = fixture.consumer.validToMs + 1;
    await expect(supplier.receive()).rejects.toMatchObject({ code: "certificate_expired" });
  });
});

describe("close", () => {
  it("closes channels cleanly, drops unfinished handshakes and frees the port on close", async () => {
    const served = await fixture.listen();
    const port = portOf(served);
    const consumer = await fixture.connect(port);
    const supplier = await served.channels.next();
    const idle = fixture.tcp(port);
    await once(idle, "connect");
    const waiting = expect(supplier.receive()).rejects.toMatchObject({ code: "closed" });
    const [received] = await Promise.all([consumer.receive(), served.listener.close(), closed(idle)]);
    expect(received).toBeUndefined();
    await waiting;
    await expect(fixture.connect(port)).rejects.toMatchObject({ code: "connection_refused" });
    await fixture.listen({ port });
  });

  it("closes the listener even if a peer never closes its connection", async () => {
    const served = await fixture.listen();
    const peer: TLSSocket = fixture.stranger(portOf(served));
    await served.channels.next();
    peer.pause();
    peer.write(frameHeader(10));
    await served.listener.close();
  });

  it("fails with the system's error if the address is in use", async () => {
    const served = await fixture.listen();
    await expect(fixture.listen({ port: portOf(served) })).rejects.toMatchObject({ code: "EADDRINUSE" });
  });
});
