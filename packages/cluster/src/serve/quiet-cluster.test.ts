// Ordinary applications without a `log` must print no warning. The test runner hides those warnings from its output.
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { defineKinds, openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished, vi } from "vitest";
import { serve } from "./serve-replica.js";

const kinds = defineKinds({ order: { area: { type: "string", fixed: true } } });

const freeOrigin = async (): Promise<string> => {
  const probe = createServer();
  await once(probe.listen(0, "127.0.0.1"), "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  return `repl://127.0.0.1:${port}`;
};

/** Opens a replica with one order and an empty replica, and records the codes of the process warnings. */
const openPair = async () => {
  const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
  const folder = mkdtempSync(join(tmpdir(), "concordat-quiet-"));
  const open = () => openReplica({ storage: memoryStorage(), kinds });
  const [first, second] = [await open(), await open()];
  onTestFinished(async () => {
    await Promise.all([first.close(), second.close()]);
    emitWarning.mockRestore();
    rmSync(folder, { recursive: true });
  });
  await first.kinds.order.create({ area: "shop" });
  const warnings = (): unknown[] => emitWarning.mock.calls.map(([, options]) => Object(options).code);
  return { first, second, directoryOf: (name: string) => join(folder, name), warnings };
};

const linkIs = (replica: Pick<Replica, "status">, state: string) =>
  expect.poll(() => replica.status().partners[0]?.state).toBe(state);

it("manually configured partners print nothing while the secondary makes its first copy", async () => {
  const { directoryOf, first, second, warnings } = await openPair();
  // A node rightly warns about a partner that dials before it is pinned, so the primary starts with the certificate.
  const secondary = { directory: directoryOf("secondary"), origin: await freeOrigin() };
  const unlinked = await serve(second, secondary);
  await unlinked.close();
  const origin = await freeOrigin();
  const { certificate } = await serve(first, {
    directory: directoryOf("primary"),
    origin,
    partners: [{ origin: secondary.origin, certificate: unlinked.certificate }],
  });
  await serve(second, { ...secondary, partners: [{ origin, certificate, automaticRefresh: true }] });
  for (const replica of [second, first]) await linkIs(replica, "in-sync");
  await Promise.all([first.close(), second.close()]);
  expect(warnings()).toEqual([]);
});

it("a site prints nothing while it joins, replicates, works offline and closes", async () => {
  const { directoryOf, first: hub, second: site, warnings } = await openPair();
  const served = await serve(hub, { directory: directoryOf("hub"), origin: await freeOrigin() });
  const { members } = await serve(site, { directory: directoryOf("site") });
  await members.join(await served.members.invite({ name: "shop", reads: ["shop"], writes: ["shop"] }));
  await site.kinds.order.create({});
  await hub.waitFor(site.token());

  await hub.close();
  await site.kinds.order.create({});
  await linkIs(site, "unreachable");
  await site.close();
  expect(warnings()).toEqual([]);
});
