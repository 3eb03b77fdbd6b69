import { execFileSync } from "node:child_process";
import dns from "node:dns";
import { chownSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getCACertificates } from "node:tls";
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished, vi } from "vitest";
import { Connection } from "./connection.js";
import { Connector } from "./connector.js";
import { postgresStorage } from "./postgres-storage.js";
import { probePostgres } from "./probe-postgres.js";
import { parseAddress } from "./server-address.js";
import { encryptionsToTry, isLoopback } from "./ssl-mode.js";
import { type PostgresServer, startPostgres } from "./testing/postgres-server.js";

/** Opens a session, and returns whether it is encrypted. */
const isEncrypted = async (server: PostgresServer, query: string, host = "localhost"): Promise<boolean> => {
  const url = `${server.url.replace("127.0.0.1", host)}?${query}`;
  const connection = await Connection.open(
    { connector: new Connector(parseAddress(url)), answerWaitMs: 10_000 },
    "test",
  );
  const [row] = await connection.rows<{ ssl: string }>("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()", []);
  await connection.close();
  return row?.ssl === "t";
};

/** A name that is not loopback by its spelling. */
const REMOTE = "db.example";

/** Resolves every name to the test's own server until the test ends. */
const resolveToLoopback = (): void => {
  const { lookup } = dns;
  const toLoopback = (_name: string, ...rest: unknown[]): unknown => Reflect.apply(lookup, dns, ["127.0.0.1", ...rest]);
  const spy = vi.spyOn(dns, "lookup").mockImplementation(toLoopback);
  onTestFinished(() => spy.mockRestore());
};

const expectRemoteRefused = async (server: PostgresServer): Promise<void> => {
  const url = server.url.replace("127.0.0.1", REMOTE);
  const message = expect.stringMatching(/sslrootcert=.*sslmode=/);
  await expect(postgresStorage(url).open()).rejects.toMatchObject({ code: "store_io", message });
  expect(await probePostgres(url)).toEqual({ kind: "refused", message });
};

describe.runIf(inject("postgresUrl") !== undefined)("sslmode compatibility with libpq", () => {
  let server: PostgresServer;
  let folder = "";
  const certificate = (name: string, ...more: string[]): void => {
    const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", `${name}.key`];
    const args = ["req", "-x509", ...key, "-out", `${name}.crt`, "-days", "2", "-subj", `/CN=${name}`, ...more];
    execFileSync("openssl", args, { cwd: folder, stdio: "ignore" });
  };

  beforeAll(async () => {
    server = (await startPostgres({ fsync: false })) as PostgresServer;
    folder = mkdtempSync(join(tmpdir(), "concordat-ssl-"));
    certificate("server", "-addext", "subjectAltName=DNS:localhost,DNS:db.example");
    certificate("stranger");
  });
  afterAll(async () => {
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  it("honors each sslmode on a server without TLS", async () => {
    for (const mode of ["disable", "allow", "prefer"]) expect(await isEncrypted(server, `sslmode=${mode}`)).toBe(false);
    for (const mode of ["require", "verify-full"])
      await expect(isEncrypted(server, `sslmode=${mode}`)).rejects.toThrow(/SSL/);
  });

  it("refuses a remote server without TLS, unless sslmode allows it", async () => {
    resolveToLoopback();
    await expectRemoteRefused(server);
    for (const query of ["sslmode=disable", "sslmode=prefer", "hostaddr=127.0.0.1"])
      expect(await isEncrypted(server, query, REMOTE), query).toBe(false);
    expect(await isEncrypted(server, "")).toBe(false);
  });

  it("honors each sslmode on a server with a self-signed certificate", async () => {
    const [{ data_directory: data } = {}] = (await server.query("SHOW data_directory")) as { data_directory: string }[];
    const { uid, gid } = statSync(data as string);
    for (const name of ["", "server.key", "server.crt"]) chownSync(join(folder, name), uid, gid);
    await server.query(`ALTER SYSTEM SET ssl_cert_file = '${folder}/server.crt'`);
    await server.query(`ALTER SYSTEM SET ssl_key_file = '${folder}/server.key'`);
    await server.query("ALTER SYSTEM SET ssl = on");
    await server.query("SELECT pg_reload_conf()");
    await expect.poll(() => isEncrypted(server, "sslmode=prefer")).toBe(true);

    const right = `sslrootcert=${folder}/server.crt`;
    const wrong = `sslrootcert=${folder}/stranger.crt`;
    for (const mode of ["disable", "allow"]) expect(await isEncrypted(server, `sslmode=${mode}`)).toBe(false);
    for (const query of ["sslmode=require", `sslmode=require&${right}`, `sslmode=verify-ca&${right}`])
      expect(await isEncrypted(server, query, "127.0.0.1"), query).toBe(true);
    expect(await isEncrypted(server, `sslmode=verify-full&${right}`)).toBe(true);
    await expect(isEncrypted(server, `sslmode=verify-full&${right}`, "127.0.0.1")).rejects.toThrow(/altnames/);
    for (const query of [`sslmode=require&${wrong}`, `sslmode=verify-ca&${wrong}`, "sslmode=verify-full"])
      await expect(isEncrypted(server, query), query).rejects.toThrow(/certificate/);

    // A remote server needs a verified certificate by default.
    resolveToLoopback();
    await expectRemoteRefused(server);
    for (const query of [right, "sslmode=require"]) expect(await isEncrypted(server, query, REMOTE), query).toBe(true);
    await expect(isEncrypted(server, right, "other.example")).rejects.toThrow(/altnames/);

    // The connection goes to hostaddr, and the certificate must match host.
    const verified = `sslmode=verify-full&${right}`;
    expect(await isEncrypted(server, `${verified}&hostaddr=127.0.0.1`)).toBe(true);
    await expect(isEncrypted(server, `${verified}&hostaddr=127.0.0.2`)).rejects.toThrow(/ECONNREFUSED|timeout/);

    expect(await isEncrypted(server, "requiressl=1")).toBe(true);
    expect(await isEncrypted(server, "sslmode=require&ssl_min_protocol_version=TLSv1.3")).toBe(true);
    await expect(isEncrypted(server, "sslmode=require&ssl_max_protocol_version=TLSv1.1")).rejects.toThrow();
    // This server trusts every client, so it never authenticates itself with SCRAM.
    await expect(isEncrypted(server, "channel_binding=require")).rejects.toThrow(/did not ask for authentication/);

    // Make the server require encryption.
    writeFileSync(join(data as string, "pg_hba.conf"), "hostssl all all 127.0.0.1/32 trust\n");
    await server.query("SELECT pg_reload_conf()").catch(() => undefined);
    await expect.poll(() => isEncrypted(server, "sslmode=allow")).toBe(true);
  });
});

it("uses the system trust store for sslrootcert=system, and requires verify-full with it", () => {
  const { parameters } = parseAddress("postgres://db.example/x?sslrootcert=system");
  const ca = getCACertificates("system");
  if (ca.length > 0) expect(encryptionsToTry(parameters)).toEqual([{ ca }]);
  else expect(() => encryptionsToTry(parameters)).toThrow(/no certificates/);
  expect(() => encryptionsToTry(new Map([...parameters, ["sslmode", "require"]]))).toThrow(/verify-full/);
});

it.for(["require", "verify-ca", "verify-full"])("rejects an empty file of authorities with sslmode=%s", (mode) => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-ca-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const sslrootcert = join(directory, "root.crt");
  writeFileSync(sslrootcert, "");
  expect(() => encryptionsToTry(new Map(Object.entries({ sslmode: mode, sslrootcert })))).toThrow(/is empty/);
});

it("verifies the server if sslmode is not set, but on localhost uses TLS only if the server requires it", () => {
  const unverified = { rejectUnauthorized: false };
  expect(encryptionsToTry(new Map())).toEqual([{}]);
  expect(encryptionsToTry(new Map(), true)).toEqual([false, unverified]);
  expect(encryptionsToTry(new Map([["sslmode", "prefer"]]), true)).toEqual([unverified, false]);
});

it("takes only the names and addresses of loopback for this machine", () => {
  const local = ["localhost", "LocalHost", "127.0.0.1", "127.8.0.2", "::1"];
  const remote = ["db", "localhost.example", "127.0.0.1.example", "127.0.0.1.1", "192.0.2.1", "2001:db8::1"];
  expect([...local, ...remote].filter(isLoopback)).toEqual(local);
});
