// Starts the standalone output for the shop in the working directory, and prints a line once it serves its metrics.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const { port } = JSON.parse(readFileSync("settings.json", "utf8"));
Object.assign(process.env, { SHOP_HOME: process.cwd(), HOSTNAME: "127.0.0.1", PORT: String(port) });
// The test would take the banner of Next.js for that line.
const print = process.stdout.write.bind(process.stdout);
process.stdout.write = process.stderr.write.bind(process.stderr);

await import(new URL(".next/standalone/server.js", import.meta.url));
const scrape = async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
while (!(await scrape().catch(() => "")).includes("concordat_ready")) await sleep(200);
print("ready\n");
