import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { generateHybridIdentity, generateX25519Identity, identityToRecipient } from "age-encryption";
import type { TestNode } from "./node.js";

interface AgeKey {
  readonly file: string;
  readonly recipient: string;
}

/** Runs `age-keygen` in the node's directory, and returns the key file and the public key. */
export const createKey = ({ directory }: TestNode, name: string): AgeKey => {
  const file = join(directory, name);
  execFileSync("age-keygen", ["-o", file], { stdio: "ignore" });
  return { file, recipient: execFileSync("age-keygen", ["-y", file], { encoding: "utf8" }).trim() };
};

/** Like `createKey`, for tests that depend on the key's type. Which types `age-keygen` has depends on its version. */
export const createKeyOfType = async ({ directory }: TestNode, type: "classic" | "post-quantum"): Promise<AgeKey> => {
  const file = join(directory, `${type}.key`);
  const identity = await (type === "classic" ? generateX25519Identity() : generateHybridIdentity());
  await writeFile(file, `${identity}\n`);
  return { file, recipient: await identityToRecipient(identity) };
};
