import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { endSubjects } from "../subject/start-subject.js";
import { Fleet } from "./fleet.js";

const WARM_UP_ROUNDS = sized(2, 1);
const ROUNDS = sized(5, 1);

/**
 * Measures a hub's CPU time for one sale, with each number of sites. Each fleet has its own hub, so that all hubs are
 * equally warm. The fleets take turns, so that background load affects them all. Returns a Markdown table.
 */
export const compareHubs = async (sizes: readonly number[]): Promise<string> => {
  if (!sizes.every((size) => Number.isInteger(size) && size > 0))
    throw new RangeError(`Each number of sites must be a positive integer, but got ${sizes.join(", ")}.`);
  const roundsByFleet = new Map<Fleet, number[]>();
  try {
    for (const size of sizes) {
      const fleet = await Fleet.start(0);
      await fleet.growTo(size);
      await fleet.sellEverywhere();
      roundsByFleet.set(fleet, []);
    }
    for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1)
      for (const [fleet, rounds] of roundsByFleet) rounds.push(await fleet.timeSales());
  } finally {
    await endSubjects();
  }
  const times = [...roundsByFleet.values()].map((rounds) => median(rounds.slice(WARM_UP_ROUNDS)));
  return markdownTable(
    ["Live sites", "The hub's CPU time for one sale", "Ratio"],
    times.map((ms, at) => [String(sizes[at]), `${ms.toFixed(1)} ms`, `${(ms / (times[0] as number)).toFixed(2)} ×`]),
  );
};
