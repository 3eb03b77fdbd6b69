import { join } from "node:path";
import { fingerprint } from "@concordat/identity";
import { describe, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { converge } from "../testing/node.js";
import { createLine, createNode, createPair } from "../testing/nodes.js";

const fingerprintOf = (certificate: string): string => fingerprint(Buffer.from(certificate, "base64"));

describe("reloading the configuration", () => {
  it("applies changes to partners and certificates on SIGHUP and on concordat reload", async () => {
    const [a, b] = await createPair();
    a.isProcess = true;
    await Promise.all([a.start(), b.start()]);
    await a.addPartner(b);
    await b.addPartner(a, { automaticRefresh: true });

    a.process.signal("SIGHUP");
    expect(await a.daemon.logged("config_reloaded")).toMatchObject({ changed: ["partners"], restartNeeded: [] });
    const { exitCode, stdout, stderr } = await b.run("reload");
    expect({ exitCode, stdout, stderr }).toEqual({ exitCode: 0, stdout: "", stderr: "Reloaded. Changed: partners.\n" });
    await b.linkIs(a, "in-sync");
    await a.put({ title: "over the new link" });
    await converge(a, b);

    await a.editConfig((text) => text.slice(0, text.indexOf(`[replication."${b.origin}"]`)));
    expect((await a.run("reload")).exitCode).toBe(0);
    expect((await a.status()).partners).toEqual([]);
    await b.linkIs(a, "certificate-refused");
  });

  it("a reload keeps the links to unchanged partners open", async () => {
    const [a, b] = await createPair();
    await a.addPartner(b);
    await b.addPartner(a, { automaticRefresh: true });
    await Promise.all([a.start(), b.start()]);
    const settled = await eventually(
      () => b.status(),
      ({ partners: [partner] }) => partner?.state === "in-sync" && partner.lag?.secondsMax === 0,
    );
    const [before] = settled.partners;
    await b.editConfig((text) => text.replace('log_level = "info"', 'log_level = "error"'));
    expect((await b.run("reload")).stderr).toBe("Reloaded. Changed: log_level.\n");
    const after = (await b.status()).partners[0];
    expect(after?.connected).toBe(true);
    expect(after?.bytesReceived).toBeGreaterThanOrEqual(before?.bytesReceived ?? 0);
    expect(after?.lastAttemptAt).toBe(before?.lastAttemptAt);
  });

  it("a reloaded schema applies to the next write", async () => {
    const node = await createNode();
    await node.start();
    await node.editConfig((text) => `${text}\n[attributes.tags]\nmerge = "set"\n`);
    expect((await node.run("reload")).exitCode).toBe(0);
    const uuid = await node.put({ tags: ["b", "a", "b"] });
    expect(await node.json("entry", "get", uuid)).toMatchObject({ attributes: { tags: ["a", "b"] } });
  });

  it("a reload applies a new log level", async () => {
    const node = await createNode();
    await node.start();
    await node.editConfig((text) => text.replace('log_level = "info"', 'log_level = "error"'));
    expect((await node.run("reload")).stderr).toBe("Reloaded. Changed: log_level.\n");
    expect((await node.run("reload")).exitCode).toBe(0);
    expect(node.daemon.log().filter(({ event }) => event === "config_reloaded")).toHaveLength(0);
  });

  it("a reload turns read-only mode on and off, and only write commands fail in that mode", async () => {
    const [a, b] = await createPair();
    await a.addPartner(b);
    await b.addPartner(a, { automaticRefresh: true });
    await b.editConfig((text) => `read_only = true\n${text}`);
    await Promise.all([a.start(), b.start()]);
    await b.linkIs(a, "in-sync");
    const uuid = await a.put({ title: "from the writer" });
    await converge(a, b);
    const { exitCode, stderr } = await b.run("entry", "delete", uuid);
    expect({ exitCode, stderr }).toEqual({ exitCode: 4, stderr: expect.stringContaining("read-only") });
    expect((await b.run("status")).stdout).toContain("read-only");

    await b.editConfig((text) => text.replace("read_only = true", ""));
    await b.reload();
    expect(await b.daemon.logged("config_reloaded")).toMatchObject({ changed: ["read_only"] });
    expect((await b.run("entry", "delete", uuid)).exitCode).toBe(0);
    await converge(a, b);
  });

  it("keeps reporting the settings that need a restart until the node is restarted", async () => {
    const node = await createNode();
    await node.start();
    await node.editConfig((text) => `bindaddress = "127.0.0.1:${node.port + 1}"\n${text}`);
    const waiting = { kind: "setting-changed", takesEffect: "on-restart", from: null };
    const bindAddress = { ...waiting, key: "bindaddress", to: `127.0.0.1:${node.port + 1}` };
    const first = { kind: "reloaded", changed: [], restartNeeded: ["bindaddress"], changes: [bindAddress] };
    expect(await node.json("reload")).toEqual(first);
    expect((await node.run("doctor")).stdout).toContain("config-not-loaded");
    await node.editConfig((text) => `${text}\n[api]\ntls_cert = "tls.crt"\ntls_key = "tls.key"\n`);
    const files = ["cert", "key"].map((kind) => ({
      ...waiting,
      key: `api.tls_${kind}`,
      to: join(node.directory, kind === "cert" ? "tls.crt" : "tls.key"),
    }));
    const second = {
      kind: "reloaded",
      changed: [],
      restartNeeded: ["api.tls_cert", "api.tls_key", "bindaddress"],
      changes: [...files, bindAddress],
    };
    expect(await node.json("reload")).toEqual(second);
    expect(await node.json("reload")).toEqual(second);
    // A restart would fail, because the files are missing.
    expect((await node.run("doctor")).stdout).toContain("config-invalid");
  });

  it("applies new intervals, retention and clock skew limits, and previews them with --dry-run", async () => {
    const [a, b, c] = await createLine();
    await b.addPartner(a);
    await b.start();
    // A is not running. With the old poll interval, the next connection attempt would be about a minute away.
    await b.linkIs(a, "unreachable");
    const certificateA = await a.certificate();
    const certificateC = await c.certificate();
    await b.editConfig((text) =>
      text
        .replace(
          "\n[replication]",
          '\n[replication]\ntask_poll_interval = 1\nmax_clock_skew = "10m"\nchangelog_max_age = "30d"',
        )
        .replace(/^partner_cert = ".*"/m, `partner_cert = "${certificateC}"`)
        .concat(`\n[replication."repl://c:1"]\ntype = "allow-pull"\nconsumer_cert = "${certificateA}"\n`),
    );
    const dryRun = await b.run("reload", "--dry-run");
    expect(dryRun.stdout.split("\n")).toEqual([
      `~ partner ${a.origin}`,
      `    certificates: ${fingerprintOf(certificateA)} → ${fingerprintOf(certificateC)}`,
      "+ partner repl://c:1",
      "~ replication.task_poll_interval: 15 → 1",
      "~ replication.changelog_max_age: 7d → 30d",
      "~ replication.max_clock_skew: 5m → 10m",
      "",
    ]);
    expect((await b.status()).partners.map(({ origin }) => origin)).toEqual([a.origin]);
    const changed = [
      "partners",
      "replication.task_poll_interval",
      "replication.changelog_max_age",
      "replication.max_clock_skew",
    ];
    const outcome = await b.json<object>("reload", "--dry-run");
    expect(outcome).toMatchObject({ kind: "dry-run", changed, restartNeeded: [] });
    expect(await b.json("reload")).toEqual({ ...outcome, kind: "reloaded" });
    expect((await b.run("reload", "--dry-run")).stdout).toBe("Nothing would change.\n");
  });

  it("reload changes nothing and exits with 78 if the file is invalid", async () => {
    const [a, b] = await createPair();
    await a.addPartner(b);
    a.isProcess = true;
    await a.start();
    const before = (await a.status()).partners;
    await a.editConfig((text) => text.replace(/^type =/m, "tpye ="));
    for (const options of [[], ["--dry-run"]]) {
      const { exitCode, stderr } = await a.run("reload", ...options);
      expect(exitCode).toBe(78);
      expect(stderr).toContain("tpye");
    }

    // Wait for this reload's own report, or the daemon could read the file while the test rewrites it.
    const signalledAt = new Date().toISOString();
    a.process.signal("SIGHUP");
    const logged = await a.daemon.logged("config_invalid", ({ time }) => String(time) >= signalledAt);
    expect(logged).toMatchObject({ level: "error" });
    expect(logged.msg).toContain("keeps its previous configuration");
    expect(String(logged.issues)).toContain("tpye");
    await a.editConfig((text) => text.replace("tpye =", "type ="));
    expect((await a.status()).partners.map(({ origin }) => origin)).toEqual(before.map(({ origin }) => origin));
  });
});
