import { expect, onTestFinished, test } from "vitest";
import { TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { createSync, jwtRights } from "../index.js";
import { CLERK, requestWith } from "../testing/login-world.js";
import { oneDevice } from "../testing/one-device.js";

test.for<readonly [string, object]>([
  ["audience", { audience: undefined }],
  ["offlineGrace", { offlineGrace: "3d" }],
  ["offlineGraceMs", { offlineGraceMs: Number.POSITIVE_INFINITY }],
  ["//***@", { keys: "https://ann:secret@127.0.0.1/keys" }],
  ["directory", { directory: 7 }],
  ["rights", { rights: [CLERK] }],
  ["read_only_kinds", { rights: { clerk: { ...CLERK, read_only_kinds: ["task"] } } }],
  ["rights.clerk.writes", { rights: { clerk: { ...CLERK, writes: ["{match}"] } } }],
])("jwtRights rejects invalid options with a message that contains %s", ([name, given]) => {
  const options = { issuer: "http://127.0.0.1", audience: "till", rights: { CLERK }, signal: AbortSignal.abort() };
  const error = expect.objectContaining({ code: "invalid_argument", message: expect.stringContaining(name) });
  expect(() => jwtRights({ ...options, ...given })).toThrow(error);
});

test("a function derives the rights from the claims, and empty rights leave the device's data alone", async () => {
  const [issuer, { device, node }, running] = [await TestIssuer.start(), await oneDevice(1), new AbortController()];
  onTestFinished(() => running.abort());
  const rightsOf = jwtRights({
    issuer: issuer.url,
    audience: "till",
    userClaim: ["account", "id"],
    signal: running.signal,
    rights: async ({ teams }) => (Array.isArray(teams) ? { reads: teams, writes: teams, kinds: ["task"] } : undefined),
  });
  node.handle = createSync(node.db, { rightsOf });
  let teams: string[] | undefined = ["north"];
  const accessToken = (): string => issuer.token({ sub: "other", account: { id: "ann" }, teams });
  const db = await device.openTab({ accessToken });
  await db.sync();
  await db.kinds.task.create({ area: "north", title: "Tea" });
  for (teams of [[], undefined]) await expect(db.sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect([await db.kinds.task.count(), db.status().unsent]).toEqual([2, 1]);
  running.abort();
  await expect(rightsOf(requestWith(accessToken()))).rejects.toMatchObject({ code: "server_busy" });
});
