import { once } from "node:events";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createServer } from "node:tls";
import { systemAbilities } from "@concordat/storage/operating-system";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import {
  type AdminPipe,
  connectToPipe,
  newAdminPipe,
  pipeServerOptions,
  readPipeFile,
  writePipeFile,
} from "./admin-pipe.js";

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "pipe-"));
});

afterEach(() => rm(directory, { recursive: true }));

/** Starts a server that greets each client. A Unix socket stands in for the pipe where there are no named pipes. */
const serve = async (): Promise<AdminPipe> => {
  const pipe = { ...newAdminPipe(), ...(systemAbilities().hasUnixSockets && { name: join(directory, "socket") }) };
  const server = createServer(pipeServerOptions(pipe), (socket) => socket.end("hello")).listen(pipe.name);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return pipe;
};

it("connects a client and a server that have the same key", async () => {
  expect(await text(connectToPipe(await serve()))).toBe("hello");
});

it("fails the handshake if the keys differ", async () => {
  const { name } = await serve();
  await expect(once(connectToPipe({ name, key: newAdminPipe().key }), "secureConnect")).rejects.toThrow();
});

it("stores a pipe's name and key in a file, and does not mistake other files for pipe files", async () => {
  const [file, pipe] = [join(directory, "concordat.sock"), newAdminPipe()];
  await writePipeFile(file, pipe);
  expect(readPipeFile(file)).toEqual(pipe);
  expect(await readdir(directory)).toEqual(["concordat.sock"]);
  await writeFile(file, "precious");
  expect(readPipeFile(file)).toBeUndefined();
});
