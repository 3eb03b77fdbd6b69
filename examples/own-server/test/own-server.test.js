import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";

const PROGRAM = fileURLToPath(new URL("../src/own-server.js", import.meta.url));

let program;
let address;

beforeAll(async () => {
  program = spawn(process.execPath, [PROGRAM], {
    env: { ...process.env, PORT: "0" },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [line] = await once(program.stdout.setEncoding("utf8"), "data");
  address = line.trim();
});

afterAll(() => program.kill("SIGKILL"));

test("the example server serves its own page and the data API, including the change feed", async () => {
  expect(await (await fetch(address)).text()).toBe("This server holds 0 entries.\n");

  const feed = (await fetch(`${address}/v1/changes`)).body.pipeThrough(new TextDecoderStream()).getReader();
  const created = await fetch(`${address}/v1/entries`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ attributes: { title: "hello" } }),
  });
  expect(created.status).toBe(201);
  const { uuid } = await created.json();

  let told = "";
  while (!told.includes("event: put")) told += (await feed.read()).value;
  expect(told).toContain(uuid);
  expect(await (await fetch(address)).text()).toBe("This server holds 1 entries.\n");

  program.kill("SIGTERM");
  expect(await once(program, "exit")).toEqual([0, null]);
});
