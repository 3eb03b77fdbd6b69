// Node.js has no Unix sockets on Windows, so the admin socket is a named pipe there. Pipe names are global and no
// directory protects them. The daemon therefore chooses a random name and a random key, and writes both to a private
// file at the socket's path. Both ends prove that they know the key with a TLS-PSK handshake. Another user can then
// neither send commands, nor impersonate a daemon that has crashed by reusing its pipe name.
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { connect, type TLSSocket, type TlsOptions } from "node:tls";
import { renameFile, writeSynced } from "@concordat/storage/durable-files";
import { restrictToOwner } from "@concordat/storage/operating-system";

/**
 * A named pipe, and the key that is needed to use it.
 *
 * @internal
 */
export interface AdminPipe {
  readonly name: string;
  /** The pre-shared key, in hexadecimal. */
  readonly key: string;
}

/** This cipher suite uses no certificates, so a peer without the key cannot complete a handshake. */
const PRE_SHARED_KEY_ONLY = { ciphers: "PSK-AES256-GCM-SHA384", maxVersion: "TLSv1.2" } as const;

/**
 * Chooses a random pipe name and key.
 *
 * @internal
 */
export const newAdminPipe = (): AdminPipe => ({
  name: `\\\\.\\pipe\\concordat-${randomBytes(16).toString("hex")}`,
  key: randomBytes(32).toString("hex"),
});

/**
 * Returns the options for a TLS server that accepts only clients that know the pipe's key.
 *
 * @internal
 */
export const pipeServerOptions = ({ key }: AdminPipe): TlsOptions => ({
  ...PRE_SHARED_KEY_ONLY,
  pskCallback: () => Buffer.from(key, "hex"),
});

/** Connects to a pipe. The socket sends no data unless the server knows the key. */
export const connectToPipe = ({ name, key }: AdminPipe): TLSSocket =>
  connect({
    ...PRE_SHARED_KEY_ONLY,
    path: name,
    pskCallback: () => ({ identity: "admin", psk: Buffer.from(key, "hex") }),
    // There is no certificate, and therefore no name to check.
    checkServerIdentity: () => undefined,
  });

/**
 * Writes the pipe's name and key to `file`, which is never accessible to other users.
 *
 * @internal
 */
export const writePipeFile = async (file: string, { name, key }: AdminPipe): Promise<void> => {
  const directory = await mkdtemp(join(dirname(file), ".pipe-"));
  try {
    await restrictToOwner(directory);
    await writeSynced(join(directory, "pipe"), `${name}\n${key}\n`);
    await renameFile(join(directory, "pipe"), file);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
};

/**
 * Reads a file that `writePipeFile` wrote. Returns `undefined` if the file has any other content, and throws the file
 * system's error if it cannot be read.
 *
 * @internal
 */
export const readPipeFile = (file: string): AdminPipe | undefined => {
  const [, name, key] = /^(\\\\\.\\pipe\\concordat-\w{32})\n(\w{64})\n$/.exec(readFileSync(file, "latin1")) ?? [];
  return name === undefined || key === undefined ? undefined : { name, key };
};
