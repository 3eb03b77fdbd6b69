// Usage: node start.mjs [PORT] [DIRECTORY]. The issuer listens on the next port.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { deploy } from "./deploy.mjs";
import { createIssuer } from "./issuer.mjs";

const [port, cwd] = [Number(process.argv[2] ?? 8080), process.argv[3] ?? "run"];
const [tillUrl, url] = [`http://127.0.0.1:${port}/`, `http://127.0.0.1:${port + 1}`];
const concordat = fileURLToPath(new URL("cli.cjs", import.meta.resolve("concordat")));

const issuer = createIssuer({ url, tillUrl, tokenSeconds: 60 });
await issuer.start().catch((error) => {
  process.stderr.write(
    `Cannot start the issuer (${error.message}). Pass the first of two free ports as an argument.\n`,
  );
  process.exit(1);
});
await deploy(cwd, { port, issuer: url });

const daemon = spawn(process.execPath, [concordat, "server"], { cwd, stdio: ["ignore", "pipe", "inherit"] });
daemon.once("exit", (code) => process.exit(code ?? 1));
for (const event of ["SIGTERM", "exit"]) process.once(event, () => daemon.kill());
await once(daemon.stdout, "data");
execFileSync(process.execPath, [concordat, "schema", "apply", "www/kinds.json"], { cwd, stdio: "inherit" });
process.stdout.write(`\nThe till is at ${tillUrl}\nPress Enter to stop or start the issuer, and Ctrl-C to quit.\n`);

let isUp = true;
for await (const _ of createInterface({ input: process.stdin })) {
  isUp = !isUp;
  await (isUp ? issuer.start() : issuer.stop());
  process.stdout.write(isUp ? "The issuer is back, with a new signing key.\n" : "The issuer is down.\n");
}
