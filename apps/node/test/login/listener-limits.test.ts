// A daemon with 600 file descriptors serves TLS to more connections than it may keep, and to downloads that nobody reads.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdir, truncate, writeFile } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { expect, it, onTestFinished } from "vitest";
import { createNode } from "../testing/nodes.js";
import { residentMiB } from "../testing/resident-memory.js";
import { startShop } from "../testing/sites.js";
import { applyKinds, configureSync } from "../testing/sync-node.js";

const DESCRIPTORS = 600;

const syncRequest = (token: string): string => {
  const body = JSON.stringify({
    version: 1,
    user: "ann",
    client: "c",
    last: 0,
    floor: 1,
    tags: [],
    writes: [],
    waitMs: 0,
  });
  return `POST /sync HTTP/1.1\r\nhost: localhost\r\nauthorization: Bearer ${token}\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\n\r\n${body}`;
};

const DOWNLOAD = "GET /large.bin HTTP/1.1\r\nhost: localhost\r\n\r\n";

/** Sends a request, and stops reading as soon as the status has arrived. */
const statusOf = (socket: Socket, request: string): Promise<string | undefined> =>
  new Promise((resolve) => {
    const onData = (data: Buffer): void => {
      const status = /HTTP\/1.1 (\d+)/.exec(String(data))?.[1];
      if (status === undefined) return;
      socket.pause().off("data", onData);
      resolve(status);
    };
    socket
      .on("data", onData)
      .once("close", () => resolve(undefined))
      .resume()
      .write(request, (error) => error && resolve(undefined));
  });

it.runIf(process.platform === "linux")(
  "idle connections and stalled downloads leave room for tablets, replication and commands",
  async () => {
    const tls = 'tls_cert = "data/identity.pem"\ntls_key = "data/identity.pem"';
    const { issuer, metrics, node, port, www } = await configureSync(await createNode(), tls);
    await writeFile(join(www, "large.bin"), "");
    await truncate(join(www, "large.bin"), 64 * 2 ** 20);
    node.launcher = ["sh", "-c", `ulimit -n ${DESCRIPTORS} && exec "$@"`, "sh"];
    await node.start();
    await applyKinds(node);
    for (let count = 0; count < 60; count += 1)
      await node.put({ kind: "sale", area: "shop-8", title: randomBytes(100_000).toString("hex") });
    const shop = await startShop(node, "shop-7");
    const tracked = (socket: Socket): Socket => {
      onTestFinished(() => void socket.destroy());
      return socket.on("error", () => undefined);
    };
    const open = (): Socket => tracked(connectTls({ host: "127.0.0.1", port, rejectUnauthorized: false }));
    const countDescriptors = async (): Promise<number> => (await readdir(`/proc/${node.process.pid}/fd`)).length;
    const [tablet, stranger] = [open(), open()];
    expect(
      await Promise.all([statusOf(tablet, syncRequest(issuer.token())), statusOf(stranger, syncRequest("invalid"))]),
    ).toEqual(["200", "401"]);
    const [descriptors, memoryMiB] = [await countDescriptors(), residentMiB(node)];

    for (let count = 0; count < DESCRIPTORS; count += 1) await once(tracked(connect(port, "127.0.0.1")), "connect");
    const downloads = [...Array(100).fill(DOWNLOAD), ...Array(20).fill(syncRequest(issuer.token({ scope: "shop_8" })))];
    for (const request of downloads) expect(await statusOf(open(), request)).toBe("200");
    expect((await countDescriptors()) - descriptors).toBeLessThanOrEqual(DESCRIPTORS / 2);
    expect(await statusOf(stranger, syncRequest("invalid"))).toBeUndefined();
    expect(await statusOf(open(), DOWNLOAD.repeat(100))).toBeUndefined();
    const silent = statusOf(open(), "");

    for (const socket of [tablet, open()]) expect(await statusOf(socket, syncRequest(issuer.token()))).toBe("200");
    const sale = await shop.put({ kind: "sale", area: "shop-7" });
    await expect.poll(() => node.has(sale)).toBe(true);
    expect((await node.run("status")).stdout).toContain(node.origin);
    expect(await metrics()).toContain('reason="connection_limit"');
    expect(await silent).toBe("408");
    // Buffering the downloads would take more than 6,000 MiB.
    expect(residentMiB(node) - memoryMiB).toBeLessThan(250);
    const countConnections = async () => Number(/^concordat_sync_connections (\d+)/m.exec(await metrics())?.[1]);
    await expect.poll(countConnections).toBeLessThanOrEqual(downloads.length + 2);
    const { daemon } = node;
    expect([await node.stop(), daemon.otherLines()]).toEqual([0, []]);
  },
);
