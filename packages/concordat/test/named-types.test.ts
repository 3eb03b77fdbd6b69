import { expect, it } from "vitest";
import { errorsIn } from "./testing/compiler-errors.js";

const REPLICA = `
  accept addPartner adjust announce attach backup changes close compareWith conflict conflicts count create delete digest
  entries explain find get getMany list live lookup modify pausePartner pullFrom purge query reconnectPartner refresh
  renewServerUuid resolveConflict restore ruv setPartners setSchema status transact verify waitFor domainUuid serverUuid`;
const MEMBERS = "approve invite join list promote recover remove rename";
const functionsOf = (type: string, names: string): string =>
  names
    .trim()
    .split(/\s+/)
    .map((name) => `export const ${type}_${name} = (one: ${type}) => one.${name};`)
    .join("\n");

it("every parameter and result type of a replica can be imported by name", () => {
  const program = `import { connect, memoryStorage, openReplica, serve, type Replica, type ReplicaMembers, type Transaction } from "concordat";
${functionsOf("Replica", REPLICA)}
${functionsOf("ReplicaMembers", MEMBERS)}
${functionsOf("Transaction", "changeId count create delete get isAt lookup modify put query")}
export const open = () => openReplica({ storage: memoryStorage(), attributes: { name: { type: "string", ordered: true }, at: { type: "date" } } });
export const served = (replica: Replica) => serve(replica, { directory: "x", origin: "repl://a:1" });
export const connected = (left: Replica, right: Replica) => connect(left, right);
export const found = async () => (await open()).query({ orderBy: "name" });`;
  expect(errorsIn(program)).toEqual([]);
});

it("the type declarations compile without skipLibCheck", () => {
  const program = ["", "/archive", "/http", "/parts", "/postgres"]
    .map((name) => `import "concordat${name}";`)
    .join("\n");
  // Ignore errors in third-party packages, whose type dependencies are not installed here.
  expect(errorsIn(program, false).filter((line) => line.includes("/dist/types/"))).toEqual([]);
});

it("options accept an explicit undefined", () => {
  const program = `import { memoryStorage, openReplica, serve, type Replica } from "concordat";
export const use = async (replica: Replica, none: undefined) => {
  const { next } = await replica.list({ after: none, limit: none, filter: none });
  await replica.list({ after: next });
  await replica.find({ attribute: "a", value: 1, after: next, limit: none });
  await replica.query({ where: none, orderBy: none, reverse: none, limit: none, after: none, filter: none });
  await replica.create({ a: none }, { uuid: none, hiddenValues: none, exported: none });
  await replica.modify(next as never, { tags: { add: none, remove: ["a"] } }, { ifVersion: none });
  replica.changes({ after: none, signal: none });
  await replica.conflicts({ after: (await replica.conflicts()).next, limit: none });
  await replica.waitFor("", { timeoutMs: none, signal: none });
  await replica.refresh({ from: none, keepLocalChanges: none, signal: none, onProgress: none });
  await serve(replica, { directory: "x", origin: "repl://a:1", partners: none, bindAddress: none, log: none });
  return openReplica({ storage: memoryStorage(), partners: none, log: none, onDiscard: none, uniqueConflict: none });
};`;
  expect(errorsIn(program)).toEqual([]);
});
