import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TcpProxy } from "../testing/tcp-proxy.js";

/**
 * A script that runs inside the network namespace and forwards each local port to the router's Unix socket for that
 * port.
 */
const ROUTES = `
const { connect, createServer } = require("node:net");
const serving = process.argv.slice(1).map((route) => {
  const [port, path] = route.split("=");
  const server = createServer((inside) => {
    const outside = connect(path);
    for (const [from, to] of [[inside, outside], [outside, inside]]) {
      from.pipe(to);
      from.on("error", () => to.destroy()).on("close", () => to.destroy());
    }
  });
  return new Promise((resolve) => server.listen(Number(port), "127.0.0.1", resolve));
});
Promise.all(serving).then(() => console.log("ready"));
`;

/**
 * Returns the `unshare` options that let this user create a network namespace, or `undefined` if the user is not
 * allowed to.
 */
const spaceOptions = (): readonly string[] | undefined =>
  [["--net"], ["--user", "--map-root-user", "--net"]].find(
    (options) => spawnSync("unshare", [...options, "ip", "link", "set", "lo", "up"]).status === 0,
  );

/** Simulates a machine behind NAT. It can connect to selected outside ports, but accepts no inbound connections. */
export class RoutedMachine {
  private constructor(
    /** The command prefix that runs a program on the machine. */
    readonly launcher: readonly string[],
    /** One proxy for each reachable port. */
    readonly routers: readonly TcpProxy[],
    private readonly routes: ChildProcess,
    private readonly directory: string,
  ) {}

  /**
   * Creates a machine that can reach the given ports. Returns `undefined` if this user cannot create network
   * namespaces.
   */
  static async reaching(ports: readonly number[]): Promise<RoutedMachine | undefined> {
    const options = spaceOptions();
    if (options === undefined) return undefined;
    const directory = await mkdtemp(join(tmpdir(), "concordat-router-"));
    const pathOf = (port: number): string => join(directory, String(port));
    const routers = await Promise.all(ports.map((port) => TcpProxy.to(port, pathOf(port))));
    const routed = ports.map((port) => `${port}=${pathOf(port)}`);
    const inside = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh", process.execPath, "-e", ROUTES, ...routed];
    const routes = spawn("unshare", [...options, ...inside], { stdio: ["ignore", "pipe", "inherit"] });
    await once(routes.stdout, "data");
    const user = options.includes("--user") ? ["--user", "--preserve-credentials"] : [];
    return new RoutedMachine(["nsenter", `--target=${routes.pid}`, ...user, "--net"], routers, routes, directory);
  }

  async close(): Promise<void> {
    this.routes.kill();
    for (const router of this.routers) await router.close();
    await rm(this.directory, { recursive: true });
  }
}
