import { connect, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import { freePort } from "../testing/free-port.js";
import type { TestNode } from "../testing/node.js";
import { startChain } from "./site-situation.js";

const OPEN = { blockedProtocol: "", bytesLeft: Number.POSITIVE_INFINITY, pullsLeft: Number.POSITIVE_INFINITY };

/** Puts a relay in front of the hub. The relay can hold back the hub's outgoing data, or block connections. */
export const behindRelay = async () => {
  const relay = { ...OPEN };
  const sockets = new Set<Socket>();
  const beforeHub = async (hub: TestNode): Promise<void> => {
    const port = await freePort();
    await hub.editConfig((text) => text.replace(`"127.0.0.1:${hub.port}"`, `"127.0.0.1:${port}"`));
    const server = createServer((near) => {
      sockets.add(near.on("error", () => undefined));
      near.once("data", (hello) => {
        if (relay.blockedProtocol !== "" && hello.includes(relay.blockedProtocol)) return void near.destroy();
        if (hello.includes("concordat/1") && relay.pullsLeft-- <= 0) return void near.destroy();
        const far = connect(port, "127.0.0.1").on("error", () => undefined);
        let bytes = 0;
        far.on("close", () => near.destroy()).write(hello);
        far.on("data", (data) => {
          bytes += data.length;
          if (bytes <= relay.bytesLeft) near.write(data);
        });
        near.on("close", () => far.destroy()).pipe(far);
      });
    }).listen(hub.port, "127.0.0.1");
    onTestFinished(() => {
      cut();
      server.close();
    });
  };
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const repair = async (): Promise<void> => {
    Object.assign(relay, OPEN);
    cut();
  };
  return { chain: await startChain({ beforeHub }), relay, repair };
};
