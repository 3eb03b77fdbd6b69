import { expect, it } from "vitest";
import { createPair } from "../testing/nodes.js";

const STALENESS = 'max_staleness = "5m"';

it.for([
  { own: "", printed: [STALENESS] },
  { own: 'max_staleness = "1h"\n', printed: [] },
])("join prints the inviter's max_staleness if the new node has none: $printed", async ({ own, printed }) => {
  const [inviter, node] = await createPair();
  await inviter.addReplicationLines(`${STALENESS}\n`);
  await node.addReplicationLines(own);
  await inviter.start();
  const { token } = await inviter.json<{ token: string }>("invite");
  const { exitCode, stderr } = await node.run("join", token);
  expect(exitCode).toBe(0);
  expect(stderr.match(/\w+ = .*/g) ?? []).toEqual(printed);
});
