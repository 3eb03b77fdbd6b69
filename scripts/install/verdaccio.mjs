import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../../apps/node/test/testing/free-port.js";

const VERDACCIO = "verdaccio@6.3.2";

/**
 * Starts Verdaccio on the loopback interface. It serves the Concordat packages itself, and fetches all others from npm's
 * configured registry. An audit finds no advisories.
 */
export const startRegistry = async (directory, follow, env) => {
  await follow(directory, "npm", "install", "--no-audit", "--no-fund", VERDACCIO);
  const own = { access: "$all", publish: "$all" };
  const config = {
    storage: "./storage",
    max_body_size: "100mb",
    web: { enable: false },
    log: { type: "stdout", format: "pretty", level: "error" },
    uplinks: { upstream: { url: (await follow(directory, "npm", "config", "get", "registry")).trim(), timeout: "5m" } },
    packages: {
      concordat: own,
      "create-concordat": own,
      "@concordat/*": own,
      "**": { access: "$all", proxy: "upstream" },
    },
  };
  // JSON is valid YAML.
  writeFileSync(join(directory, "config.yaml"), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const args = ["node_modules/verdaccio/bin/verdaccio", "--config", "config.yaml", "--listen", address];
  const server = spawn(process.execPath, args, { cwd: directory, env, stdio: ["ignore", "inherit", "inherit"] });
  const exited = once(server, "exit");
  while (!(await fetch(`http://${address}/-/ping`).catch(() => undefined))?.ok) {
    if (server.exitCode !== null || server.signalCode !== null)
      throw new Error("Verdaccio exited before it was ready.");
    await sleep(100);
  }

  const proxy = await startAuditProxy(address);
  const host = `127.0.0.1:${proxy.address().port}`;
  // npm does not publish without a token, although this registry accepts anonymous users.
  writeFileSync(join(env.HOME, ".npmrc"), `//${host}/:_authToken=anonymous\n`, { flag: "a" });
  const stop = () => {
    proxy.close().closeAllConnections();
    server.kill();
    return exited;
  };
  return { url: `http://${host}/`, stop };
};

/**
 * Starts a server that answers audits, and passes all other requests on to `address`. Verdaccio itself would send an
 * audit to npm's public registry.
 *
 * @type {(address: string) => Promise<import("node:http").Server>}
 */
const startAuditProxy = async (address) => {
  const proxy = createServer((incoming, outgoing) => {
    const { headers, method, url: path = "" } = incoming;
    if (path.startsWith("/-/npm/v1/security/")) {
      incoming.resume();
      outgoing.writeHead(200, { "content-type": "application/json" }).end("{}");
      return;
    }
    const forwarded = request(`http://${address}`, { agent: false, headers, method, path }, (response) =>
      response.on("error", () => outgoing.destroy()).pipe(outgoing.writeHead(response.statusCode, response.headers)),
    );
    incoming.pipe(forwarded.on("error", () => outgoing.destroy()));
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return proxy;
};
