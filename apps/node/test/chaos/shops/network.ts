import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { TcpProxy } from "../../testing/tcp-proxy.js";

export const OUTAGE_KINDS = ["refusing", "black-hole", "half-open"] as const;
export type OutageKind = (typeof OUTAGE_KINDS)[number];

interface Link {
  readonly ends: readonly string[];
  readonly proxy: TcpProxy;
}

interface Outage {
  readonly ends: readonly string[];
  readonly kind: OutageKind;
}

interface NamedProcess {
  readonly name: string;
  readonly pid: number | undefined;
}

/** Routes loopback connections through one proxy for each pair of ends, so that any pair can be partitioned. */
export class Network {
  readonly #servers: Server[] = [];
  readonly #links = new Map<string, Link>();
  readonly #outages = new Set<Outage>();

  /** Returns a port that leads to `targetPort`. Each of `sources` gets its own link, and all others share one link. */
  async expose(name: string, targetPort: number, sources: readonly NamedProcess[] = []): Promise<number> {
    const server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) => {
      const source = sources.length > 0 ? findSource(socket, sources) : OTHERS;
      if (source === undefined) socket.destroy();
      else this.#link([source, name], targetPort).proxy.accept(socket);
    });
    this.#servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  }

  /** Interrupts every link that has all of `ends`, until the returned function is called. */
  interrupt(kind: OutageKind, ...ends: string[]): () => void {
    const outage = { ends, kind };
    this.#outages.add(outage);
    this.#applyOutages();
    return () => {
      this.#outages.delete(outage);
      this.#applyOutages();
    };
  }

  async close(): Promise<void> {
    for (const server of this.#servers) server.close();
    for (const { proxy } of this.#links.values()) await proxy.close();
  }

  #link(ends: readonly string[], targetPort: number): Link {
    const link = this.#links.get(ends.join()) ?? { ends, proxy: new TcpProxy(targetPort) };
    this.#links.set(ends.join(), link);
    this.#applyOutages();
    return link;
  }

  #applyOutages(): void {
    for (const { ends, proxy } of this.#links.values()) {
      const outages = [...this.#outages].filter((outage) => outage.ends.every((end) => ends.includes(end)));
      const kind = OUTAGE_KINDS.find((worst) => outages.some((outage) => outage.kind === worst)) ?? "none";
      if (kind === proxy.fault.kind) continue;
      // A half-open link has delivered the requests, and the reset loses their responses.
      if (kind === "refusing" || proxy.fault.kind === "half-open") proxy.cut();
      proxy.change({ kind });
    }
  }
}

const OTHERS = "others";

/** Names the process that has opened a connection. Returns `undefined` if Linux no longer lists the connection. */
const findSource = (
  { localPort = 0, remotePort = 0 }: Socket,
  sources: readonly NamedProcess[],
): string | undefined => {
  const addresses = [remotePort, localPort].map((port) => `0100007F:${port.toString(16).padStart(4, "0")}`).join(" ");
  const [, inode] =
    new RegExp(`${addresses}(?: +\\S+){6} +(\\d+)`, "i").exec(readFileSync("/proc/net/tcp", "utf8")) ?? [];
  if (inode === undefined) return undefined;
  return sources.find(({ pid }) => listOpenFiles(pid).includes(`socket:[${inode}]`))?.name ?? OTHERS;
};

/** Lists the open files and sockets of a process, which may close any of them or exit meanwhile. */
export const listOpenFiles = (pid: number | undefined): string[] =>
  unlessGone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((descriptor) =>
    unlessGone(() => [readlinkSync(`/proc/${pid}/fd/${descriptor}`)]),
  );

const unlessGone = (read: () => string[]): string[] => {
  try {
    return read();
  } catch {
    return [];
  }
};
