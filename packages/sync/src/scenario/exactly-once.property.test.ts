// Three devices with two tabs each write to several nodes, while requests and responses are lost and nodes fall behind.
// Besides its random writes, each transaction creates a marker entry, and changes its device's tally by one, so that the
// final check can tell how many times the transaction was applied.
import * as fc from "fast-check";
import { test } from "vitest";
import { ClientHistory, type Setup } from "../testing/client-history.js";
import {
  BOOKS,
  daysApart,
  nodesInTurn,
  type Step,
  shortFaults,
  TEAMS,
  weakConnection,
  withRevert,
} from "../testing/history-steps.js";
import { loadClient } from "../testing/released-library.js";

interface Profile extends Setup {
  readonly steps: fc.Arbitrary<Step[]>;
  /** The number of histories, as a percentage of the usual number of cases. */
  readonly percent: number;
}

const released = await loadClient();
const nodes = [{}, {}];
const sites = ["office 1", "office 2"].map((own) => {
  const areas = [own, "ann", "bob", ...TEAMS, ...BOOKS];
  return { site: { reads: areas, writes: areas } };
});

const PROFILES: Readonly<Record<string, Profile>> = {
  "short faults": { steps: shortFaults, nodes: [{}], percent: 13 },
  "days apart": { steps: daysApart, nodes, percent: 8 },
  "a weak connection": { steps: weakConnection, nodes, percent: 2 },
  "nodes in turn": { steps: nodesInTurn, nodes, percent: 1 },
  sites: { steps: daysApart, nodes: sites, percent: 4 },
  "a revert": { steps: withRevert, nodes, percent: 3 },
  "2.0.0 as the client": { steps: daysApart, nodes, library: released, percent: 3 },
  "an upgrade from 2.0.0": { steps: daysApart, nodes, library: released, upgrades: true, percent: 4 },
};

test.for(Object.entries(PROFILES))(
  "with %s, each transaction counts once or is listed as rejected, and each client ends with exactly its data",
  async ([, { percent, steps, ...setup }]) => {
    const property = fc.property(steps, async (all) => {
      const history = new ClientHistory(setup);
      try {
        await history.start();
        for (const one of all) await history.take(one);
        await history.finish();
      } finally {
        await history.world.close();
      }
    });
    const numRuns = Math.ceil(((fc.readConfigureGlobal().numRuns ?? 100) * percent) / 100);
    // Shrinking would replay hundreds of histories, and outlast the test's timeout.
    await fc.assert(property, { numRuns, endOnFailure: true });
  },
);
