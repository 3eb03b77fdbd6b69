import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { postgresStorage } from "./postgres-storage.js";

const PASSWORD_REQUEST = Buffer.from("R\0\0\0\x08\0\0\0\x03");

it("sends the password from the password file, without a warning", async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-pgpass-"));
  await writeFile(join(directory, "pgpass"), "127.0.0.1:*:shop:ann:from-file\n", { mode: 0o600 });
  vi.stubEnv("PGPASSFILE", join(directory, "pgpass"));
  vi.stubEnv("PGPASSWORD", undefined);
  const warn = vi.spyOn(process, "emitWarning");
  let sent = "";
  const server = createServer((client) => {
    client
      .on("error", () => undefined)
      .once("data", () => {
        client.write(PASSWORD_REQUEST);
        client.once("data", (bytes) => {
          sent = bytes.toString("latin1");
          client.destroy();
        });
      });
  }).listen(0, "127.0.0.1");
  onTestFinished(async () => {
    warn.mockRestore();
    vi.unstubAllEnvs();
    server.close();
    await rm(directory, { recursive: true });
  });
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await expect(postgresStorage(`postgres://ann@127.0.0.1:${port}/shop?sslmode=disable`).open()).rejects.toThrow();
  expect([sent.includes("from-file"), warn.mock.calls]).toEqual([true, []]);
});
