import { expect, it } from "vitest";
import { createPair } from "../testing/nodes.js";

const PURGE_WAITS = "purge_waits_for_partners = true";
const STALENESS = 'max_staleness = "5m"';

it.for([
  { own: "", printed: [PURGE_WAITS, STALENESS] },
  { own: 'max_staleness = "1h"\n', printed: [PURGE_WAITS] },
])(
  "join prints the inviter's settings for long outages that the new node lacks: $printed",
  async ({ own, printed }) => {
    const [inviter, node] = await createPair();
    await inviter.addReplicationLines(`${PURGE_WAITS}\n${STALENESS}\n`);
    await node.addReplicationLines(own);
    await inviter.start();
    const { token } = await inviter.json<{ token: string }>("invite");
    const { exitCode, stderr } = await node.run("join", token);
    expect(exitCode).toBe(0);
    expect(stderr.match(/\w+ = .*/g)).toEqual(printed);
  },
);
