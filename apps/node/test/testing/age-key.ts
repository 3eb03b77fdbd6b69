import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { TestNode } from "./node.js";

/** Runs `age-keygen` in the node's directory, and returns the key file and the public key. */
export const createKey = ({ directory }: TestNode, name: string): { file: string; recipient: string } => {
  const file = join(directory, name);
  execFileSync("age-keygen", ["-o", file], { stdio: "ignore" });
  return { file, recipient: execFileSync("age-keygen", ["-y", file], { encoding: "utf8" }).trim() };
};
