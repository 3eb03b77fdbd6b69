import { rm } from "node:fs/promises";
import type { CreatedTokenAnswer, InviteAnswer } from "@concordat/daemon";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CLUSTER_RELEASES, EARLY_RELEASES, HISTORY_RELEASES, sampleOf } from "../released/releases.js";
import { withApiPort } from "../testing/api-port.js";
import { CLI } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { createCaller, createNode, createPair } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";
import { joinShop, shopToken, siteIs } from "../testing/sites.js";

/** The first release does not support cluster membership. */
const WITH_MEMBERS = [...EARLY_RELEASES.filter((release) => release !== "06b3216"), ...CLUSTER_RELEASES];

describe.each(sampleOf(WITH_MEMBERS))("a full node running release %s", (release) => {
  let directory: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
  });

  afterAll(() => rm(directory, { recursive: true }));

  const startMixedCluster = async () => {
    const [hq, released] = await createPair();
    released.program = commandLineOf(directory);
    const atReleased = await withApiPort(released);
    await Promise.all([hq.start(), released.start()]);
    await released.json("join", (await hq.json<InviteAnswer>("invite")).token);
    return { hq, released, atReleased };
  };

  it("an older node keeps replicating when cluster tokens are in use, and accepts them after an upgrade", async () => {
    const { hq, released, atReleased } = await startMixedCluster();
    const created = await hq.json<CreatedTokenAnswer>("token", "create", "job", "--scope", "monitor", "--everywhere");
    // Cluster tokens were introduced in the same release as the history.
    const hasTokens = HISTORY_RELEASES.includes(release);
    expect(created.uninformed).toEqual({ unreached: [], outdated: hasTokens ? [] : [released.origin] });
    expect(await atReleased(created.token)).toBe(hasTokens ? 200 : 401);

    // The older node can still admit new members, which receive the cluster token from a newer node.
    const third = await createNode();
    const atThird = await withApiPort(third);
    await third.start();
    await third.json("join", (await released.json<InviteAnswer>("invite")).token);
    await expect.poll(() => atThird(created.token), { timeout: 30_000 }).toBe(200);
    const entry = await released.put({ title: "from the released node" });
    await eventually(() => hq.has(entry), Boolean);

    await released.stop();
    released.program = CLI;
    await released.start();
    await expect.poll(() => atReleased(created.token), { timeout: 30_000 }).toBe(200);
  });

  it.runIf(release === "700e82c")("a site can retire through an older full node, and logs its retirement", async () => {
    const { hq, released } = await startMixedCluster();
    const shop = await joinShop(released, "shop-1");
    await eventually(
      () => hq.run("members", "retire", "shop-1"),
      ({ exitCode }) => exitCode === 0,
    );
    await shop.start();
    await shop.daemon.logged("site_retired");
    expect((await shop.status()).site?.follows).toBe(released.origin);
    expect((await shop.run("doctor")).stdout).not.toMatch(/x\.concordat|read_only|keeps its data|no-partners/);
  });

  it.runIf((CLUSTER_RELEASES as readonly string[]).includes(release))(
    "an older node reports its sites to a newer node, and can start from files written by the current version",
    async () => {
      const { hq, released } = await startMixedCluster();
      const shop = await createCaller("shop-1");
      shop.program = released.program;
      await shop.json("join", await shopToken(released, "shop-1"));
      await shop.start();
      const { version } = await shop.status();
      const seen = await siteIs(hq, "shop-1", ({ isOnline, writesArrivedUntil }) => isOnline && !!writesArrivedUntil);
      expect(seen).toMatchObject({ follows: released.origin, version });
      await hq.json("members", "set", "shop-1", "--expect-every", "1h");
      await hq.json("token", "create", "job", "--scope", "monitor", "--everywhere");
      const order = await shop.put({ title: "order" });
      await eventually(() => hq.has(order), Boolean);

      await hq.stop();
      // Use in-memory storage, because this test does not cover whether the older release can open this version's
      // database.
      await hq.editConfig((text) => `${text}\n[storage]\ntype = "memory"\n`);
      hq.program = released.program;
      await hq.start();
      expect((await hq.run("members")).stdout).toContain("shop-1");
    },
  );
});
