// Starts three nodes, cuts one off, revokes rights on both sides of the partition, and shows what each node answers.
import { ReplicaError } from "concordat";
import type { DirectoryNode } from "./directory-node.js";
import { LocalCluster, waitUntil } from "./local-cluster.js";
import { STALENESS_MAX_MS } from "./open-directory.js";

const PASSWORD = "correct horse battery staple";

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const describeAccess = async ({ auth, read }: DirectoryNode, token: string): Promise<string> => {
  const response = await read(new Request("http://localhost/people/ann"));
  if (response.status === 503) return "This node is stale, and gives no answer.";
  const { groups } = (await response.json()) as { groups: { name: string }[] };
  const session = (await auth.verify(token)) ? "is valid" : "has ended";
  return `Ann is in ${groups.map(({ name }) => name).join(", ")}. Bob's session ${session}.`;
};

const cluster = await LocalCluster.start();
try {
  const [a, , c] = cluster.nodes;
  print(`Three nodes replicate over mutual TLS: ${cluster.nodes.map(({ origin }) => origin).join(", ")}`);
  const [staff, engineers] = [await a.admin.createGroup("staff"), await a.admin.createGroup("engineers")];
  const admins = await a.admin.createGroup("admins");
  const [ann, bob] = [await a.admin.createPerson("ann"), await a.admin.createPerson("bob")];
  await a.admin.addSubgroup(staff, engineers);
  await a.admin.addMember(engineers, ann);
  await a.admin.setPassword(bob, PASSWORD);
  await cluster.sync();

  print("\nC is cut off from A and B.");
  await cluster.isolate(c);
  print("A adds Ann to admins, and Bob logs in on C.");
  await a.admin.addMember(admins, ann);
  const session = await c.auth.logIn("bob", PASSWORD);
  if (session.kind !== "accepted") throw new Error(`Bob's log-in was ${session.kind}.`);
  print("C removes Ann from admins, and A disables Bob's account. Neither node has seen the right that it revokes.");
  await c.admin.removeMember(admins, ann).catch((error: unknown) => {
    // The isolated node has stored the revocation, and sends it later.
    if (!(error instanceof ReplicaError && error.code === "not_sent_yet")) throw error;
  });
  await a.admin.disable(bob);

  const show = async (name: string, node: DirectoryNode): Promise<void> =>
    print(`  ${name}: ${await describeAccess(node, session.token)}`);
  await show("A", a);
  await show("C", c);

  print("\nThe partition lasts longer than C's staleness limit, which this demo shortens to one second.");
  c.db.adjust({ stalenessMaxMs: 1_000 });
  await waitUntil(() => c.db.status().isStale);
  await show("C", c);

  print("\nThe partition ends. Both revocations hold everywhere, even after Bob's account is enabled again.");
  await a.admin.enable(bob);
  c.db.adjust({ stalenessMaxMs: STALENESS_MAX_MS });
  await cluster.sync();
  for (const [at, node] of cluster.nodes.entries()) await show("ABC".charAt(at), node);
} finally {
  await cluster.close();
}
