import { spawn } from "node:child_process";
import dns from "node:dns";
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer, type Server } from "node:net";
import { createServer as createTlsServer, type TlsOptions } from "node:tls";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { ProtocolError } from "../protocol-error.js";
import type { MadeCertificate } from "./testing/certificate-maker.js";
import { SUPPLIER, TlsFixture } from "./testing/tls-fixture.js";
import { APPLICATION_PROTOCOL, secureContextOptions } from "./tls-identity.js";

const fixture = new TlsFixture();
afterEach(() => fixture.closeAll());
afterAll(() => fixture.dispose());

const quick = { limits: { ...DEFAULT_LIMITS, handshakeTimeoutMs: 200 } };

const serve = async (server: Server): Promise<number> => {
  server.listen(0, "127.0.0.1");
  fixture.onDispose(() => server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
};

interface FakeSupplier {
  readonly port: number;
  /** Everything that consumers sent after the handshake. */
  readonly received: Buffer[];
}

/** A TLS server that accepts every client, with any certificate and settings. */
const fakeSupplier = async (identity: MadeCertificate, options: TlsOptions = {}): Promise<FakeSupplier> => {
  const received: Buffer[] = [];
  const server = createTlsServer(
    {
      ...secureContextOptions(identity),
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: [APPLICATION_PROTOCOL],
      ...options,
    },
    (socket) => {
      socket.on("error", () => {});
      socket.on("data", (bytes: Buffer) => received.push(bytes));
      socket.write("\0\0\0\x01x");
    },
  );
  server.on("tlsClientError", (_error, socket) => socket.destroy());
  return { port: await serve(server), received };
};

const failureOf = async (attempt: Promise<unknown>): Promise<ProtocolError> => {
  const outcome = await attempt.then(
    () => "connected",
    (error: unknown) => error,
  );
  if (outcome instanceof ProtocolError) return outcome;
  throw new Error("expected a ProtocolError", { cause: outcome });
};

describe("network failures", () => {
  it("reports a host name that does not resolve", async () => {
    // A label longer than 63 characters fails to resolve without a DNS query.
    const host = `${"x".repeat(64)}.invalid`;
    const error = await failureOf(fixture.connect(8444, { host }));
    expect(error).toMatchObject({ code: "name_not_resolved", blame: "network", retryable: true });
    expect(error.message).toContain(host);
  });

  it("reports a refused connection if nothing listens on the port", async () => {
    const server = createTcpServer();
    const port = await serve(server);
    server.close();
    await once(server, "close");
    const error = await failureOf(fixture.connect(port));
    expect(error).toMatchObject({ code: "connection_refused", blame: "network", retryable: true });
    expect(error.message).toContain(`127.0.0.1:${port} (ECONNREFUSED)`);
  });

  it.each([
    ["node-b.example", "node-b.example"],
    ["node-b.example.", "node-b.example"],
    ["127.0.0.1", false],
  ])("sends a TLS server name for the host %s only if it is not an IP address", async (host, name) => {
    const names: unknown[] = [];
    const server = createTlsServer({
      ...secureContextOptions(fixture.supplier),
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: [APPLICATION_PROTOCOL],
    });
    server.on("secureConnection", (socket) => names.push((socket as { servername?: unknown }).servername));
    const port = await serve(server);
    const found = [{ address: "127.0.0.1", family: 4 }];
    const answer = (...[, , done]: [string, object, (error: null, found: object) => void]): void => done(null, found);
    const lookup = vi.spyOn(dns, "lookup").mockImplementation(answer as never);
    fixture.onDispose(() => lookup.mockRestore());
    await fixture.connect(port, { host });
    await vi.waitFor(() => expect(names).toEqual([name]));
  });

  it("tries the next address if a partner's first address refuses the connection", async () => {
    const { listener, channels } = await fixture.listen();
    const found = [
      { address: "::1", family: 6 },
      { address: "127.0.0.1", family: 4 },
    ];
    const answer = (...[, , done]: [string, object, (error: null, found: object) => void]): void => done(null, found);
    const lookup = vi.spyOn(dns, "lookup").mockImplementation(answer as never);
    fixture.onDispose(() => lookup.mockRestore());
    const consumer = await fixture.connect(listener.address.port, { host: "node-b.example" });
    const supplier = await channels.next();
    const payload = new Uint8Array(100_000).fill(7);
    const [received] = await Promise.all([consumer.receive(), supplier.send([payload])]);
    expect(received).toEqual(payload);
  });

  it("times out on a silent peer, and closes the socket", async () => {
    const server = createTcpServer();
    const accepted = once(server, "connection");
    const port = await serve(server);
    const error = await failureOf(fixture.connect(port, quick));
    expect(error).toMatchObject({ code: "timeout", retryable: true });
    expect(error.message).toContain(`127.0.0.1:${port}`);
    const [socket] = await accepted;
    socket.resume();
    await once(socket, "close");
  });

  it("uses `queueTimeoutMs` as the timeout once the TCP connection has been accepted", async () => {
    const port = await serve(createTcpServer());
    const startedAtMs = performance.now();
    const error = await failureOf(fixture.connect(port, { ...quick, queueTimeoutMs: 600 }));
    expect(error).toMatchObject({ code: "timeout", retryable: true });
    expect(performance.now() - startedAtMs).toBeGreaterThan(500);
  });

  it("reports a peer that closes during the handshake", async () => {
    const port = await serve(createTcpServer((socket) => socket.end()));
    expect(await failureOf(fixture.connect(port))).toMatchObject({ code: "connection_lost", retryable: true });
  });

  it("cancels a connection attempt if the signal aborts before or during the attempt", async () => {
    const reason = new Error("shutting down");
    const port = await serve(createTcpServer((socket) => socket.on("error", () => {})));
    const controller = new AbortController();
    const attempt = failureOf(fixture.connect(port, { signal: controller.signal }));
    controller.abort(reason);
    expect(await attempt).toMatchObject({ code: "closed", blame: "caller", cause: reason });
    expect(await failureOf(fixture.connect(port, { signal: controller.signal }))).toMatchObject({ code: "closed" });
  });

  it("keeps the channel open if the signal aborts after the connection is established", async () => {
    const { listener, channels } = await fixture.listen();
    const controller = new AbortController();
    const consumer = await fixture.connect(listener.address.port, { signal: controller.signal });
    controller.abort();
    await consumer.send([Uint8Array.of(1)]);
    expect(await (await channels.next()).receive()).toEqual(Uint8Array.of(1));
  });
});

describe("the protocol version", () => {
  it.each<[string, TlsOptions]>([
    ["concordat/2", { ALPNProtocols: ["concordat/2"] }],
    ["no application protocol", { ALPNProtocols: [] }],
  ])("rejects a supplier that uses %s, and names the supported protocol", async (_name, options) => {
    const supplier = await fakeSupplier(fixture.supplier, options);
    const error = await failureOf(fixture.connect(supplier.port));
    expect(error).toMatchObject({ code: "version", blame: "peer", retryable: false });
    expect(error.message).toContain("this node supports only concordat/1 over TLS 1.3");
    expect(error.message).toContain(`127.0.0.1:${supplier.port}`);
  });

  it("reports TLS interception by a firewall instead of a version mismatch", async () => {
    // A server with an RSA or ECDSA certificate sends handshake_failure to a client that offers only Ed25519.
    const handshakeFailure = Uint8Array.of(21, 3, 3, 0, 2, 2, 40);
    const firewall = createTcpServer((client) =>
      client.on("error", () => {}).once("data", () => client.end(handshakeFailure)),
    );
    const outdatedProxy = await fakeSupplier(fixture.supplier, { minVersion: "TLSv1.2", maxVersion: "TLSv1.2" });
    for (const port of [await serve(firewall), outdatedProxy.port]) {
      const error = await failureOf(fixture.connect(port));
      expect(error.code).toBe("certificate_missing");
      expect(error.message).toContain("a firewall that inspects TLS");
      expect(error.message).not.toContain("same major version");
    }
  });

  it("rejects a server that replies with plain HTTP or plain text", async () => {
    const http = createHttpServer();
    const port = await serve(http);
    expect(await failureOf(fixture.connect(port))).toMatchObject({ code: "certificate_missing", blame: "peer" });
    const smtpServer = await serve(createTcpServer((socket) => socket.on("error", () => {}).end("220 ready\r\n")));
    expect(await failureOf(fixture.connect(smtpServer))).toMatchObject({ code: "certificate_missing" });
  });
});

describe("the supplier's certificate", () => {
  it("rejects an unpinned certificate before sending data, and reports both fingerprints and the origin", async () => {
    const other = fixture.certificates.make();
    const supplier = await fakeSupplier(other);
    const error = await failureOf(fixture.connect(supplier.port));
    expect(error).toMatchObject({ code: "certificate_not_pinned", blame: "peer", retryable: false });
    expect(error.message).toContain(
      `Expected the certificate with fingerprint ${fixture.supplier.fingerprint} for ${SUPPLIER}, but got ${other.fingerprint} from 127.0.0.1:${supplier.port}`,
    );
    expect(other.fingerprint).toMatch(/^([0-9A-F]{2}:){31}[0-9A-F]{2}$/);
    expect(supplier.received).toEqual([]);
  });

  it("accepts either of two pinned certificates during a partner's renewal", async () => {
    const renewed = fixture.certificates.make();
    const pins = [fixture.supplier.der, renewed.der];
    const stranger = await fakeSupplier(fixture.certificates.make());
    const error = await failureOf(fixture.connect(stranger.port, { pins }));
    expect(error.message).toContain(`${fixture.supplier.fingerprint} or ${renewed.fingerprint}`);
    for (const identity of [fixture.supplier, renewed]) {
      const supplier = await fakeSupplier(identity);
      expect((await fixture.connect(supplier.port, { pins })).partner).toBe(SUPPLIER);
    }
  });

  it("accepts either of two pinned certificates that have the same subject or key", async () => {
    const first = fixture.certificates.make({ subject: "same" });
    const second = fixture.certificates.make({ subject: "same" });
    const third = fixture.certificates.make({ subject: "same", keyOf: second });
    for (const pair of [
      [first, second],
      [second, third],
    ] as const) {
      for (const identity of pair) {
        const { port } = await fakeSupplier(identity);
        expect((await fixture.connect(port, { pins: pair.map(({ der }) => der) })).partner).toBe(SUPPLIER);
      }
    }
  });

  it("rejects an unpinned certificate that has the same key as a pinned certificate", async () => {
    const { port } = await fakeSupplier(fixture.certificates.make({ keyOf: fixture.supplier }));
    expect(await failureOf(fixture.connect(port))).toMatchObject({ code: "certificate_not_pinned" });
  });

  it("rejects every certificate if none is pinned", async () => {
    const { port } = await fakeSupplier(fixture.supplier);
    const error = await failureOf(fixture.connect(port, { pins: [] }));
    expect(error).toMatchObject({ code: "certificate_not_pinned" });
    expect(error.message).toContain("none is pinned");
  });

  it("rejects a CA certificate, and a certificate issued by a pinned CA", async () => {
    const authority = fixture.certificates.make({ isAuthority: true, subject: "authority" });
    const issued = fixture.certificates.make({ issuer: authority });
    for (const identity of [authority, issued]) {
      const { port } = await fakeSupplier(identity);
      const error = await failureOf(fixture.connect(port, { pins: [authority.der] }));
      expect(error).toMatchObject({ code: "certificate_not_pinned" });
    }
    const { port } = await fakeSupplier(issued);
    const error = await failureOf(fixture.connect(port, { pins: [issued.der] }));
    expect(error).toMatchObject({ code: "certificate_not_pinned" });
    expect(error.message).toContain("not a self-signed certificate");
  });

  it("rejects a certificate that is not valid for server authentication", async () => {
    const clientOnly = fixture.certificates.make({ usage: "clientAuth" });
    const { port } = await fakeSupplier(clientOnly);
    const error = await failureOf(fixture.connect(port, { pins: [clientOnly.der] }));
    expect(error.message).toContain("is not a self-signed certificate for both client and server use");
  });

  it("rejects a certificate with an unknown critical extension", async () => {
    const restricted = fixture.certificates.make({ extension: "1.2.3.4=critical,ASN1:NULL" });
    const { port } = await fakeSupplier(restricted);
    expect((await failureOf(fixture.connect(port, { pins: [restricted.der] }))).code).toBe("certificate_not_pinned");
  });

  it("rejects a certificate that has expired according to the system clock or the caller's clock", async () => {
    const expired = fixture.certificates.make({ isExpired: true });
    const gone = await fakeSupplier(expired);
    const error = await failureOf(fixture.connect(gone.port, { pins: [expired.der] }));
    expect(error).toMatchObject({ code: "certificate_expired", blame: "peer" });
    expect(error.message).toContain(`${SUPPLIER} (fingerprint ${expired.fingerprint})`);
    expect(error.message).toContain(new Date(expired.validToMs).toISOString());

    const shortLived = fixture.certificates.make({ days: 2 });
    const { port } = await fakeSupplier(shortLived);
    const nowMs = () => shortLived.validToMs + 1;
    const later = await failureOf(fixture.connect(port, { pins: [shortLived.der], nowMs }));
    expect(later).toMatchObject({ code: "certificate_expired", blame: "peer" });
    const early = await failureOf(fixture.connect(port, { pins: [shortLived.der], nowMs: () => 0 }));
    expect(early).toMatchObject({ code: "certificate_expired", blame: "peer" });
  });

  it("does not connect if this node's own certificate has expired", async () => {
    const identity = fixture.certificates.make({ isExpired: true });
    const error = await failureOf(fixture.connect(1, { identity }));
    expect(error).toMatchObject({ code: "certificate_expired", blame: "us" });
  });

  it("closes an open channel when the partner's certificate expires", async () => {
    let nowMs = fixture.supplier.validToMs - 200;
    const { port } = await fakeSupplier(fixture.supplier);
    const identity = fixture.certificates.make({ days: 60 });
    const consumer = await fixture.connect(port, { identity, nowMs: () => nowMs });
    expect(await consumer.receive()).toEqual(Uint8Array.of(120));
    nowMs = fixture.supplier.validToMs + 1;
    await expect(consumer.receive()).rejects.toMatchObject({ code: "certificate_expired" });
  });

  it("reports certificate_refused after a TLS alert from another implementation", async () => {
    const stranger = fixture.certificates.make();
    const server = spawn(
      "openssl",
      [
        ..."s_server -accept 127.0.0.1:0 -tls1_3 -Verify 1 -verify_return_error -alpn concordat/1".split(" "),
        ...["-cert", fixture.certificates.file(fixture.supplier), "-CAfile", fixture.certificates.file(stranger)],
      ],
      { stdio: ["pipe", "pipe", "ignore"] },
    );
    fixture.onDispose(() => server.kill());
    let printed = "";
    while (!/ACCEPT \S+:(\d+)/.test(printed)) printed += String((await once(server.stdout, "data"))[0]);
    const consumer = await fixture.connect(Number(/ACCEPT \S+:(\d+)/.exec(printed)?.[1]));
    const error = await failureOf(consumer.receive());
    expect(error).toMatchObject({ code: "certificate_refused", blame: "us" });
  });
});
