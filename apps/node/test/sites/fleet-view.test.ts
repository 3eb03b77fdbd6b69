import { readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { InviteAnswer, MembersAnswer } from "@concordat/daemon";
import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { siteIs, startHeadquarters, startShop } from "../testing/sites.js";

it("every full node shows which hub a site follows, even after a restart", async () => {
  const [a, b] = await startHeadquarters();
  const shop = await startShop(a, "shop-1");
  const kiosk = await createCaller("kiosk");
  await kiosk.json("join", (await a.json<InviteAnswer>("invite", "--name", "kiosk", "--reads", "all")).token);
  await kiosk.start();
  const { version } = await a.status();
  const isAtA = (await shop.status()).site?.follows === a.origin;
  const [hub, other] = isAtA ? [a, b] : [b, a];

  const beforeWriteMs = Date.now();
  const order = await shop.put({ title: "order" });
  await eventually(() => hub.has(order), Boolean);
  expect(
    await siteIs(other, "shop-1", ({ writesArrivedUntil = "" }) => Date.parse(writesArrivedUntil) >= beforeWriteMs),
  ).toMatchObject({
    isOnline: true,
    follows: hub.origin,
    version,
    areas: { reads: ["all", "shop-1"], writes: ["shop-1"] },
    writesWaitingAt: [],
  });
  expect(await siteIs(other, "kiosk", ({ isOnline }) => isOnline)).not.toHaveProperty("writesArrivedUntil");
  expect((await other.run("members")).stdout).toMatch(/^shop-1 +online +all +localhost:\d+ /m);
  expect((await other.run("status")).stdout).toMatch(/^shop-1 +online elsewhere /m);
  expect((await other.status()).partners).toContainEqual(
    expect.objectContaining({ origin: "shop-1", onlineAt: hub.origin, message: expect.stringContaining("is online") }),
  );
  expect((await other.status()).verdict).toMatch(/sites? follows? (an)?other node/);

  await Promise.all([shop.stop(), kiosk.stop()]);
  // Reports are not stored, so a restart loses a site's health information.
  const { health: _, ...last } = await siteIs(hub, "shop-1", ({ isOnline }) => !isOnline);
  expect(Date.parse(last.writesArrivedUntil ?? "")).toBeGreaterThanOrEqual(beforeWriteMs);
  expect(Date.parse(last.lastSeenAt ?? "")).toBeGreaterThanOrEqual(beforeWriteMs);
  await siteIs(hub, "kiosk", ({ isOnline }) => !isOnline);
  expect((await hub.status()).verdict).toMatch(/^In sync with 1 of 3 partners \(shop-1, kiosk are offline\)/);

  // The command triggers a membership exchange between the two full nodes.
  await other.json("members", "set", "shop-1", "--expect-every", "1s");
  await siteIs(other, "shop-1", ({ isOverdue }) => isOverdue);
  await Promise.all([a.stop(), b.stop()]);
  for (const node of [hub, other]) {
    await node.start();
    expect(await siteIs(node, "shop-1", () => true)).toEqual({ ...last, expectEverySeconds: 1, isOverdue: true });
    const { members } = await node.json<MembersAnswer>("members");
    expect(members.find(({ origin }) => origin === "shop-1")?.contact).toMatchObject({ lastSeenAt: last.lastSeenAt });
    expect((await node.run("members")).stdout).toContain("2 sites: 2 offline, 1 overdue.");
    const { conditions, domainUuid } = await node.status();
    expect(conditions).toContainEqual(expect.objectContaining({ code: "site-silent", partner: "shop-1" }));
    const { body } = await fetchOnce({ socketPath: node.socketPath, path: "/metrics" });
    const labels = `domain="${domainUuid}",site="shop-1"`;
    expect(body.split("\n")).toEqual(
      expect.arrayContaining([
        `concordat_site_online{${labels}} 0`,
        `concordat_site_overdue{${labels}} 1`,
        `concordat_site_last_seen_timestamp_seconds{${labels}} ${Date.parse(last.lastSeenAt ?? "") / 1_000}`,
        `concordat_site_info{${labels},follows="${hub.origin}",version="${version}",reads="all,shop-1",writes="shop-1"} 1`,
      ]),
    );
    await node.stop();
  }
});

it("an invitation survives a crash of the inviting node, and works only once", async () => {
  const hq = await createNode();
  hq.isProcess = true;
  await hq.start();
  const options = ["--reads", "all,shop-1", "--writes", "shop-1", "--gives", "none", "--expect-every", "36h"];
  const open = await hq.json<InviteAnswer>("invite", "--name", "shop-1", ...options);
  const [used, revoked, damaged] = [
    await hq.json<InviteAnswer>("invite"),
    await hq.json<InviteAnswer>("invite"),
    await hq.json<InviteAnswer>("invite"),
  ];
  await (await createCaller("first")).json("join", used.token);
  await hq.json("invite", "revoke", revoked.id);
  await hq.stop("SIGKILL");
  const folder = join(hq.directory, "data/invitations");
  for (const file of await readdir(folder)) expect((await stat(join(folder, file))).mode & 0o077).toBe(0);
  await writeFile(join(folder, `${damaged.id}.json`), "{");
  await writeFile(join(hq.directory, "data/sightings.json"), "{");

  await hq.start();
  expect(await hq.daemon.logged("membership_file_skipped")).toMatchObject({ level: "warn" });
  const second = await createCaller("second");
  for (const { token } of [used, revoked, damaged])
    expect((await second.run("join", token)).stderr).toContain("unknown, used, revoked or expired");
  await (await createCaller("shop-1")).json("join", open.token);
  expect(await siteIs(hq, "shop-1", () => true)).toMatchObject({
    areas: { gives: [] },
    expectEverySeconds: 36 * 3_600,
  });
  expect((await hq.run("members", "show", "shop-1")).stdout).toContain("every 36 h");
});

it("rejects --expect-every if the interval is invalid or the member is not a site", async () => {
  const hq = await createNode();
  await hq.start();
  await hq.json("invite");
  for (const [words, message] of [
    [["invite", "--expect-every", "1h"], "apply only to a site"],
    [["invite", "--reads", "all", "--expect-every", "12"], 'between 1s and 366d, or never, but got "12"'],
    [["members", "set", "--expect-every", "1h"], "name one or more sites, or pass --all-sites"],
    [["members", "set", "shop-1", "--all-sites", "--expect-every", "1h"], "or pass --all-sites"],
    [["members", "set", hq.origin, "--expect-every", "1h"], "is a full node"],
    [["members", "set", "shop-9", "--expect-every", "1h"], 'No node is named "shop-9"'],
  ] as const)
    expect((await hq.run(...words)).stderr).toContain(message);
});
