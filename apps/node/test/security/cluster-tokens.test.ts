import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { CreatedTokenAnswer, TokensAnswer } from "@concordat/daemon";
import { expect, it } from "vitest";
import { withApiPort } from "../testing/api-port.js";
import { advanceClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";
import { joinShop } from "../testing/sites.js";

const GUIDE = new URL("../../../../docs/guides/monitoring.md", import.meta.url);

const joinTo = async (inviter: TestNode, node: TestNode): Promise<void> => {
  expect(await node.run("join", (await inviter.json<{ token: string }>("invite")).token)).toMatchObject({
    exitCode: 0,
  });
};

const startCluster = async () => {
  const [a, b] = await createPair();
  const [atA, atB] = [await withApiPort(a), await withApiPort(b)];
  await Promise.all([a.start(), b.start()]);
  await joinTo(a, b);
  return { a, b, atA, atB };
};

const create = (node: TestNode, name: string, ...options: string[]): Promise<CreatedTokenAnswer> =>
  node.json("token", "create", name, "--scope", "monitor", ...options);

it("the token for the documented Prometheus job works on every full node, but not on sites", async () => {
  const { a, b, atA, atB } = await startCluster();
  const [, command = ""] = /^concordat (token create prometheus .*)$/m.exec(await readFile(GUIDE, "utf8")) ?? [];
  const { stdout, stderr } = await a.run(...command.split(" "));
  const token = stdout.trim();
  expect([await atA(token), await atB(token)]).toEqual([200, 200]);
  expect(stderr).toContain("Every full node now accepts the token.");
  expect([await atB(token, "/v1/sites"), await atB(token, "/v1/entries")]).toEqual([200, 403]);
  expect(await readFile(join(b.directory, "data/cluster-settings.json"), "utf8")).not.toContain(token.split(".")[1]);
  await expect
    .poll(async () => (await b.run("token", "list")).stdout)
    .toMatch(/^prometheus +monitor +\S+ +\S+Z +never +everywhere$/m);

  const later = await createNode();
  const atLater = await withApiPort(later);
  await later.start();
  await joinTo(b, later);
  expect(await atLater(token)).toBe(200);
  const refused = await later.run("token", "create", "own", "--scope", "read", "--everywhere");
  expect(refused.stderr).toContain("Only an administrator can do this");

  const shop = await joinShop(a, "shop-1");
  const atShop = await withApiPort(shop);
  await shop.start();
  await shop.linkIs(a, "in-sync");
  expect(await atShop(token)).toBe(401);

  // Once the node that created the token has been removed from the cluster, that node rejects the token, but the other
  // nodes still accept it.
  await b.json("members", "remove", a.origin);
  await later.restart();
  expect([await atA(token), await atB(token), await atLater(token)]).toEqual([401, 200, 200]);
});

it("a token revocation survives a restore, and reaches an offline node when that node reconnects", async () => {
  const { a, b, atA, atB } = await startCluster();
  const { token } = await create(a, "leaked", "--everywhere");
  const own = await create(b, "own");
  const backup = join(a.directory, "before.backup");
  await a.json("backup", backup);
  await b.stop();

  expect((await a.run("token", "revoke", "leaked")).stderr).toContain("concordat token revoke leaked --everywhere");
  expect(await atA(token)).toBe(200);
  const { stderr } = await a.run("token", "revoke", "leaked", "--everywhere");
  expect(stderr).toContain(`may accept the token until they next contact a member: ${b.origin}`);
  await a.json("restore", backup, "--discard-local-changes");
  expect(await atA(token)).toBe(401);

  await b.start();
  await expect.poll(() => atB(token), { timeout: 30_000 }).toBe(401);
  expect([await atA(own.token), await atB(own.token)]).toEqual([401, 200]);

  // A node that has lost its settings receives them again from the cluster.
  const kept = await create(a, "kept", "--everywhere");
  await b.stop();
  await rm(join(b.directory, "data/cluster-settings.json"));
  await b.start();
  await expect.poll(() => atB(kept.token), { timeout: 30_000 }).toBe(200);
  expect(await atB(token)).toBe(401);
});

it("token names must be unique, and creating a cluster token requires cluster membership", async () => {
  const node = await createNode();
  await node.start();
  const attempt = async (...words: string[]) => (await node.run("token", ...words, "--json")).stderr;
  expect(await attempt("create", "a", "--scope", "read", "--everywhere")).toContain("not a member of a cluster");
  await node.json("invite");
  await create(node, "here");
  await node.ask("POST", "/v1/admin/tokens", { name: "all", scope: "read", everywhere: true });
  for (const name of ["here", "all"])
    for (const options of [[], ["--everywhere"]])
      expect(await attempt("create", name, "--scope", "read", ...options)).toContain('"code":"token_exists"');
  expect(await attempt("revoke", "here", "--everywhere")).toContain('"code":"token_not_found"');
  await node.ask("DELETE", "/v1/admin/tokens/here");
  expect(await node.ask<TokensAnswer>("GET", "/v1/admin/tokens")).toEqual({
    tokens: [{ name: "all", scope: "read", createdAt: expect.any(String), everywhere: true }],
  });
});

it("an expired cluster token is rejected, and the suggested remedy replaces the token on all nodes", async () => {
  const node = await createNode();
  const at = await withApiPort(node);
  await node.start();
  await node.json("invite");
  const { token } = await create(node, "job", "--everywhere", "--expires", "1d");
  advanceClock(2 * 86_400_000);
  expect(await at(token)).toBe(401);
  const expired = await eventually(
    async () => (await node.status()).conditions?.find(({ code }) => code === "token-expired"),
    Boolean,
  );
  expect(expired?.remedy).toMatch(/token create job-2 .* --everywhere.*token revoke job --everywhere/);
});
