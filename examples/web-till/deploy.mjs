import { cp, readFile, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";

/**
 * Writes `server.toml` and the page to a node's directory. The page needs no bundler, only copies of its two libraries.
 *
 * @param {string} directory
 * @param {{ port: number, issuer: string }} addresses
 */
export const deploy = async (directory, { port, issuer }) => {
  const www = join(directory, "www");
  const { resolve } = createRequire(import.meta.url);
  await cp(new URL("page", import.meta.url), www, { recursive: true });
  await cp(new URL("../offline-worker.js", import.meta.url), join(www, "worker.js"));
  await cp(resolve("concordat/client"), join(www, "concordat.js"));
  await cp(
    join(resolve("oidc-client-ts/package.json"), "../dist/browser/oidc-client-ts.min.js"),
    join(www, "oidc-client-ts.min.js"),
  );
  await writeFile(
    join(www, "settings.json"),
    JSON.stringify({ issuer, clientId: "till", scope: "openid offline_access" }),
  );
  const config = await readFile(new URL("server.toml", import.meta.url), "utf8");
  await writeFile(
    join(directory, "server.toml"),
    config.replace(":8080", `:${port}`).replace("http://127.0.0.1:8081", issuer),
  );
};
