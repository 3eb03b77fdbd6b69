import type { Schema } from "@concordat/replica";
import { type Remote, startSubject } from "../subject/start-subject.js";
import type { Subjects } from "../subject/subject-process.js";

export type Node = Remote<Subjects["concordat"]>;

/** Starts a listening node with an empty database, by default in its own temporary directory. */
export const startNode = async (schema?: Schema, directory?: string): Promise<Node> => {
  const node = startSubject("concordat");
  await node.open(schema, directory);
  return node;
};

/** Makes two nodes partners. If `links` is true, they pull from each other automatically. */
export const makePartners = async (left: Node, right: Node, links = false): Promise<void> => {
  await left.setPartners([await right.address()], links);
  await right.setPartners([await left.address()], links);
};

/** Starts two partners. The first has `entries` sample entries, and the second is empty. */
export const startPair = async (entries: number, schema?: Schema): Promise<readonly [Node, Node]> => {
  const supplier = await startNode();
  const consumer = await startNode(schema);
  await makePartners(supplier, consumer);
  await supplier.fill(entries);
  return [supplier, consumer];
};
