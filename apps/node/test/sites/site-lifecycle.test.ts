import { readdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { AreasAnswer, MembersAnswer } from "@concordat/daemon";
import { beforeAll, describe, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { filesContaining } from "../testing/find-files.js";
import { checkStatusShape, type TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { holdsItsPart, startShop } from "../testing/sites.js";

beforeAll(checkStatusShape);

/** Members exchange statements every ten seconds, and a retirement takes two exchanges. */
const MEMBERSHIP_DEADLINE_MS = 90_000;

const arrives = (uuid: string, at: TestNode) => eventually(() => at.has(uuid), Boolean);
const rejection = (text: string) => ({ exitCode: expect.toSatisfy(Boolean), stderr: expect.stringContaining(text) });
const memberNames = async (node: TestNode) =>
  (await node.json<MembersAnswer>("members")).members.map(({ origin }) => origin);

const startHub = async () => {
  const hub = await createNode();
  await hub.start();
  return hub;
};

describe("members areas", () => {
  it("changes an offline site's areas, and still accepts its pending writes to a revoked area", async () => {
    const hub = await startHub();
    const shop = await startShop(hub, "shop-7");
    const offer = await hub.put({ area: "offers" });
    await hub.pause(shop);
    const order = await shop.put({ title: "written offline" });
    await shop.stop();

    const changed = await hub.run("members", "areas", "shop-7", "--reads", "all,offers,east", "--writes", "east");
    expect(changed.exitCode, changed.stderr).toBe(0);
    await hub.resume(shop);
    await shop.start();
    await Promise.all([arrives(order, hub), arrives(offer, shop)]);
    expect(await shop.has(order)).toBe(false);
    expect((await shop.entry(await shop.put({ title: "new" }))).attributes.area).toBe("east");
  });

  it("leaves omitted options unchanged, and limits where a site may move entries", async () => {
    const hub = await startHub();
    await hub.json("schema", "set", "parcel.area", "fixed=false");
    const options = "--name shop-7 --reads all,shop-7 --writes shop-7 --gives shop-*".split(" ");
    const shop = await createCaller("shop-7");
    await shop.json("join", (await hub.json<{ token: string }>("invite", ...options)).token);
    await shop.start();
    const parcel = await shop.put({ kind: "parcel" });
    await expect(shop.patch(parcel, { area: "all" })).rejects.toThrow(/area_not_writable/);

    const { member } = await hub.json<{ member: object }>("members", "areas", "shop-7", "--reads", "shop-7");
    expect(member).toMatchObject({ site: { reads: ["shop-7"], writes: ["shop-7"], gives: ["shop-*"] } });
    await hub.json("members", "areas", "shop-7", "--gives", "none");
    await eventually(
      () => shop.status(),
      ({ site }) => site?.gives?.length === 0,
    );
    await expect(shop.patch(parcel, { area: "shop-8" })).rejects.toThrow(/area_not_writable/);

    expect(await hub.run("members", "areas", "shop-7")).toMatchObject({ exitCode: 2 });
    expect(await hub.run("members", "areas", "shop-7", "--writes", "all")).toMatchObject(rejection("all"));
    expect(await hub.run("members", "areas", "shop-8", "--reads", "all")).toMatchObject(rejection("shop-8"));
    expect(await hub.run("members", "retire", hub.origin)).toMatchObject(rejection("site"));
    expect(await hub.run("invite", "--gives", "all")).toMatchObject({ exitCode: 2 });
  });
});

describe("members retire", () => {
  it("makes an offline site deliver its writes, erase its data and leave when it reconnects", async () => {
    const hub = await startHub();
    await hub.put({ title: "a-secret-price-list", area: "all" });
    const shop = await startShop(hub, "shop-7");
    await hub.pause(shop);
    const order = await shop.put({ title: "a-secret-order" });
    await shop.stop();
    expect(await filesContaining(shop.directory, "a-secret")).not.toEqual([]);

    await hub.restart();
    const retired = await hub.run("members", "retire", "shop-7");
    expect(retired).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("Warning") });
    expect((await hub.json<MembersAnswer>("members")).members[1]).toMatchObject({ isRetiring: true });
    await hub.resume(shop);
    await shop.start();
    await eventually(
      () => memberNames(hub),
      (names) => !names.includes("shop-7"),
      MEMBERSHIP_DEADLINE_MS,
    );

    expect((await hub.entry(order)).attributes).toEqual({ title: "a-secret-order", area: "shop-7" });
    await expect(shop.put({ title: "too late" })).rejects.toThrow(/read_only|area_not_writable/);
    await shop.stop();
    expect(await filesContaining(shop.directory, "a-secret")).toEqual([]);
  });
});

it("`concordat areas` lists each area with its entries and sites, and flags areas that no site reads", async () => {
  const hub = await startHub();
  await startShop(hub, "shop-7");
  for (const attributes of [{ area: "all" }, { area: "all" }, { area: "shop7" }, { title: "payroll" }])
    await hub.put(attributes);
  expect(await hub.json<AreasAnswer>("areas")).toEqual({
    attribute: "area",
    areas: [
      { area: "all", entries: 2, readBy: ["shop-7"], writtenBy: [] },
      { area: "shop-7", entries: 0, readBy: ["shop-7"], writtenBy: ["shop-7"] },
      { area: "shop7", entries: 1, readBy: [], writtenBy: [] },
    ],
    entriesWithoutArea: 1,
  });
  const { stdout, stderr } = await hub.run("areas");
  expect(stdout).toMatch(/^all +2 +shop-7 +no site$/m);
  expect(stderr).toContain('"shop7"');
});

it("`unsent` counts writes that have not reached a full node, even on a stopped node, and can wait for delivery", async () => {
  const hub = await startHub();
  const shop = await startShop(hub, "shop-7");
  await shop.put({ title: "sent" });
  expect(await shop.run("unsent", "--wait", "1m")).toMatchObject({ exitCode: 0 });

  await hub.stop();
  for (const order of [1, 2, 3]) await shop.put({ order });
  await shop.stop();
  const stopped = await shop.run("unsent", "--json");
  expect([stopped.exitCode, JSON.parse(stopped.stdout)]).toMatchObject([6, { isSent: false, entries: 3 }]);
  await shop.start();
  expect(await shop.ask("GET", "/v1/unsent?wait=0.05")).toMatchObject({ isSent: false, entries: 3 });
  await expect(shop.ask("GET", "/v1/unsent?wait=soon")).rejects.toThrow(/invalid_parameter/);

  await hub.start();
  expect(await shop.json("unsent", "--wait", "1m")).toEqual({ isSent: true, entries: 0 });
});

describe("the shared schema", () => {
  it("rejects schema changes on a site and on a read-only member", async () => {
    const hub = await startHub();
    const reader = await createNode();
    await reader.start();
    await reader.json("join", (await hub.json<{ token: string }>("invite", "--read-only")).token);
    for (const node of [reader, await startShop(hub, "shop-7")]) {
      for (const words of ["set product.barcode required", "unset product.barcode"])
        expect(await node.run("schema", ...words.split(" "), "--json")).toMatchObject(rejection('"read_only"'));
      expect(await node.ask("GET", "/v1/admin/rules")).not.toContainEqual(
        expect.objectContaining({ name: "product.barcode" }),
      );
    }
  });

  it("accepts the schema options uniqueWith, belongs and initial on the command line", async () => {
    const hub = await startHub();
    await hub.json("invite", "--reads", "all");
    await hub.json("schema", "set", "order.area", "type=string", "initial=all");
    await hub.json("schema", "set", "order.year", "type=integer");
    await hub.json("schema", "set", "order.number", "uniqueWith=area,year");
    await hub.json("schema", "set", "line.order", "reference=order", "belongs=cascade");
    expect((await hub.run("schema")).stdout).toContain("uniqueWith=area,year");

    const order = await hub.put({ kind: "order", year: 2026, number: 1 });
    await hub.put({ kind: "order", year: 2027, number: 1 });
    await expect(hub.put({ kind: "order", year: 2026, number: 1 })).rejects.toThrow(/409/);
    const line = await hub.put({ kind: "line", order });
    expect((await hub.entry(line)).attributes.area).toBe("all");
    await hub.remove(order);
    expect(await hub.has(line)).toBe(false);
  });
});

describe("a backup with the node's identity", () => {
  it("rebuilds headquarters on an empty disk, and the sites resend the changes that are missing from the backup", async () => {
    const hub = await startHub();
    const shop = await startShop(hub, "shop-7");
    await hub.json("token", "create", "till", "--scope", "write");
    const before = await shop.put({ title: "before the backup" });
    await arrives(before, hub);
    const backup = await hub.run("backup", "hq.backup", "--with-identity", "--json");
    expect(JSON.parse(backup.stdout)).toMatchObject({ hasIdentity: true });
    expect(backup.stdout).not.toContain("PRIVATE KEY");
    expect((await stat(join(hub.directory, "hq.backup"))).mode & 0o077).toBe(0);

    const product = await hub.put({ title: "after the backup", area: "all" });
    const order = await shop.put({ title: "after the backup" });
    const laterShop = await startShop(hub, "shop-8");
    const laterOrder = await laterShop.put({ title: "of a shop that the backup does not know" });
    await Promise.all([arrives(product, shop), arrives(order, hub), arrives(laterOrder, hub)]);
    await hub.stop();
    await rm(join(hub.directory, "data"), { recursive: true });

    const restored = await hub.run("restore", "hq.backup", "--with-identity");
    expect(restored).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("are valid again") });
    await hub.start();
    for (const uuid of [before, order, laterOrder])
      await eventually(() => hub.has(uuid), Boolean, MEMBERSHIP_DEADLINE_MS);
    // The shops have read-only access to the product's area, so an operator has to accept the changes that they send
    // back for that area.
    await eventually(
      () => hub.ask<{ conflicts: { kind: string }[] }>("GET", "/v1/conflicts"),
      ({ conflicts }) => conflicts.some(({ kind }) => kind === "waiting"),
    );
    const accepted = await hub.run("conflicts", "resolve", "--kind", "waiting", "--keep", "loser");
    expect(accepted.exitCode, accepted.stderr).toBe(0);
    expect(await hub.has(product)).toBe(true);
    await holdsItsPart(shop, hub);
    expect((await hub.run("token", "list")).stdout).toContain("till");
  });

  it("scheduled backups contain the private key if with_identity is set, but a plain manual backup does not", async () => {
    const hub = await createNode();
    await hub.editConfig((text) => `${text}\n[backup]\nwith_identity = true\n`);
    await hub.start();
    await hub.json("backup", "plain.backup");
    expect(await readFile(join(hub.directory, "plain.backup"), "latin1")).not.toContain("PRIVATE KEY");
    await eventually(
      () => readdir(join(hub.directory, "backups")).catch(() => []),
      (names) => names.some((name) => name.endsWith(".backup")),
    );
    await hub.stop();
    expect(await filesContaining(hub.directory, "PRIVATE KEY")).toContainEqual(expect.stringContaining("backups"));
  });

  it("restore --with-identity requires a backup with an identity, and a stopped non-member with the same origin", async () => {
    const [hub, other] = [await startHub(), await startHub()];
    const [plain, full] = [join(hub.directory, "plain.backup"), join(hub.directory, "full.backup")];
    await hub.json("backup", plain);
    await hub.json("backup", full, "--with-identity");
    const kept = await hub.put({ title: "after the backup" });

    expect(await hub.run("restore", full, "--with-identity")).toMatchObject(rejection("Stop the node"));
    expect(await hub.run("restore", plain, "--with-identity")).toMatchObject(rejection("does not include"));
    expect(await other.run("restore", full, "--with-identity")).toMatchObject(rejection(hub.origin));
    await hub.json("invite");
    await hub.stop();
    expect(await hub.run("restore", full, "--with-identity")).toMatchObject(rejection("already a member"));
    await hub.start();
    expect(await hub.has(kept)).toBe(true);
  });
});
