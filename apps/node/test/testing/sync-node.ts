import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { defineKinds, memoryClientStorage, openClient } from "@concordat/client";
import { expect, onTestFinished } from "vitest";
import { TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { freePort } from "./free-port.js";
import { fetchOnce } from "./http.js";
import type { TestNode } from "./node.js";

const area = { type: "string", index: true } as const;

export const TILL_KINDS = defineKinds({
  product: { area, title: { type: "string" } },
  sale: { area, title: { type: "string" }, signature: { type: "file" }, product: { reference: "product" } },
});

export const applyKinds = async (node: TestNode, kinds: object = TILL_KINDS): Promise<void> => {
  const { exitCode, stderr } = await node.runWith(JSON.stringify(kinds), "schema", "apply", "-");
  expect(exitCode, stderr).toBe(0);
};

/** Starts an issuer, and adds `[sync]` with the page `www` to the configuration of a stopped node. */
export const configureSync = async (node: TestNode, settings = "") => {
  const [issuer, port, www] = [await TestIssuer.start(), await freePort(), join(node.directory, "www")];
  await mkdir(www);
  await writeFile(join(www, "index.html"), "<h1>Till</h1>");
  await node.editConfig(
    (text) => `${text}
[sync]
bindaddress = "127.0.0.1:${port}"
issuer = "${issuer.url}"
audience = "till"
page = "www"
${settings}
[sync.rights.clerk]
claim = "scope"
match = "shop_*"
reads = ["all"]
writes = ["shop-{match}"]
kinds = ["sale"]
read_only_kinds = ["product"]
`,
  );
  const openTablet = async (accessToken = (): string => issuer.token()) => {
    const [url, storage] = [`http://127.0.0.1:${port}/sync`, memoryClientStorage()];
    const tablet = await openClient({ url, user: "ann", kinds: TILL_KINDS, storage, autoSync: false, accessToken });
    onTestFinished(() => tablet.close());
    return tablet;
  };
  /** Syncs with a token, and returns "ok" or the error's code. */
  const outcomeOf = async (token = issuer.token()): Promise<string> =>
    (await openTablet(() => token)).sync().then(
      () => "ok",
      ({ code }) => code,
    );
  const metrics = async (): Promise<string> =>
    (await fetchOnce({ socketPath: node.socketPath, path: "/metrics" })).body;
  return { issuer, metrics, node, openTablet, outcomeOf, port, www };
};
