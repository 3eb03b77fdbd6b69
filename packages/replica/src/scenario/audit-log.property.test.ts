import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Uuid } from "../index.js";
import { AuditedChain, LINK_NAMES, type NodeName } from "../testing/audited-chain.js";
import { DAY_MS, writeAs } from "../testing/history-nodes.js";

const node = fc.constantFrom<NodeName>("hub", ...LINK_NAMES);

const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("write"), node, count: fc.integer({ min: 1, max: 3 }) }) },
  fc.record({ kind: fc.constant("delete"), node }),
  fc.record({ kind: fc.constant("restart"), node }),
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("sync"), link: fc.constantFrom(...LINK_NAMES) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("audit"), eventsMax: fc.integer({ min: 1, max: 4 }) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant("elapse"),
      days: fc.constantFrom(0.5, 3, 8),
      online: fc.subarray([...LINK_NAMES]),
    }),
  },
);

it("a follower that restarts through outages gets each transaction once and whole, or a gap", async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 8, maxLength: 24 }), fc.boolean(), async (steps, isDiligent) => {
      const chain = await AuditedChain.open();
      const start = chain.log.length;
      const sizes = new Map<string, number>();
      const created = new Map<NodeName, Uuid[]>();
      // A diligent follower is up to date before time passes, and nothing is erased. It must then get no gap.
      for (const one of steps) {
        if (one.kind === "write") {
          const uuids = created.getOrInsert(one.node, []);
          const id = await writeAs(chain.nodes[one.node], "job", async (tx) => {
            for (let count = 0; count < one.count; count += 1) uuids.push(await tx.create({ area: one.node }));
          });
          sizes.set(id, one.count);
        } else if (one.kind === "delete") {
          const uuid = isDiligent ? undefined : created.get(one.node)?.pop();
          if (uuid) sizes.set(await writeAs(chain.nodes[one.node], "job", (tx) => tx.delete(uuid)), 1);
        } else if (one.kind === "restart") await chain.restart(one.node);
        else if (one.kind === "sync") await chain.sync(one.link);
        else if (one.kind === "audit") await chain.audit(one.eventsMax);
        else {
          if (isDiligent) await chain.sync("office").then(() => chain.audit());
          await chain.elapse(one.days * DAY_MS, one.online);
        }
      }
      await chain.syncAll();
      await chain.audit();
      await chain.close();

      const events = chain.log.slice(start);
      const logged = events.filter((event) => event.kind === "transaction");
      expect(new Set(logged.map(({ id }) => id)).size).toBe(logged.length);
      for (const { entries, id } of logged) expect(entries).toHaveLength(sizes.get(id) ?? -1);
      const hasGap = logged.length < events.length;
      expect(hasGap ? !isDiligent : logged.length === sizes.size).toBe(true);
    }),
    { numRuns: Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 6) },
  );
});
