// Two nodes of this version record history. They are not partners, so every history record passes through a node
// running an older release.
import { rm } from "node:fs/promises";
import type { HistoryPageJson } from "@concordat/http-api/json";
import { describe, expect, it, onTestFinished } from "vitest";
import { HISTORY_RELEASES, RELEASES, sampleOf } from "../released/releases.js";
import { eventually } from "../testing/eventually.js";
import { converge } from "../testing/node.js";
import { createLine } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

describe.each(sampleOf(RELEASES))("a node running release %s in a cluster that records history", (release) => {
  const records = HISTORY_RELEASES.includes(release);

  it("an older node relays history records and reverts, omits the records from listings, and is flagged if it lacks history support", async () => {
    const directory = await unpackProgram(release);
    onTestFinished(() => rm(directory, { recursive: true }));
    const nodes = await createLine();
    const [a, released, b] = nodes;
    released.program = commandLineOf(directory);
    for (const [upstream, downstream] of [
      [a, released],
      [released, b],
    ] as const) {
      await upstream.addPartner(downstream);
      await downstream.addPartner(upstream, { automaticRefresh: true });
    }
    await a.start();
    await a.json("history", "on");
    const [tea, cup] = [await a.put({ name: "Tea", price: 480 }), await a.put({ name: "Cup", price: 9 })];
    await released.start();
    await converge(a, released);
    await b.start();
    await converge(...nodes);
    // The oldest releases do not relay the history setting, so turn history on explicitly on this node too.
    await b.json("history", "on");

    await a.json("entry", "patch", tea, '{"price": 0}');
    await a.json("entry", "patch", cup, '{"price": 0}');
    await converge(...nodes);
    await released.patch(cup, { price: 10 });
    await converge(...nodes);
    expect((await b.ask<HistoryPageJson>("GET", "/v1/history")).transactions).toHaveLength(records ? 5 : 4);
    expect(await b.json("revert", "--by", "cli", "--yes")).toMatchObject({
      changed: 1,
      skippedEntries: [{ uuid: cup }],
    });
    await converge(...nodes);

    const expected = [
      { uuid: tea, attributes: { name: "Tea", price: 480 } },
      { uuid: cup, attributes: { name: "Cup", price: 10 } },
    ].sort((one, other) => one.uuid.localeCompare(other.uuid));
    for (const node of nodes) {
      expect(
        (await node.export())
          .trim()
          .split("\n")
          .map((line) => JSON.parse(line)),
      ).toMatchObject(expected);
      expect(await node.ask("GET", "/v1/entries")).toMatchObject({ entries: expected });
      expect(await node.ask("GET", "/v1/entries?filter=not+(name+pr)")).toMatchObject({ entries: [] });
      expect(await node.ask("GET", "/v1/conflicts")).toEqual({ conflicts: [] });
      expect((await node.status()).totals.liveEntries).toBe(2);
    }
    await eventually(
      () => a.status(),
      ({ conditions = [] }) =>
        conditions.some(({ code, partner }) => code === "history-unsupported" && partner === released.origin) !==
        records,
    );
  });
});
