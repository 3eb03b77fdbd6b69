import { cpSync, renameSync, rmSync } from "node:fs";
import { expect } from "vitest";
import { dataOf } from "../testing/damaged-files.js";
import type { TestNode } from "../testing/node.js";
import type { Situation } from "./follow-remedy.js";

/** Replaces the data directory of a running node with a copy that lacks the latest write. */
export const withReplacedDirectory = async (node: TestNode): Promise<Situation> => {
  const data = dataOf(node);
  await node.start();
  await node.stop();
  cpSync(data, `${data}.copy`, { recursive: true });
  // The remedy includes `concordat stop`.
  node.isProcess = true;
  await node.start();
  const precious = [await node.put({ title: "precious" })];
  renameSync(data, `${data}.old`);
  renameSync(`${data}.copy`, data);
  rmSync(`${data}.old`, { recursive: true });
  await expect.poll(() => node.status()).toBeDefined();
  return { node, precious };
};
