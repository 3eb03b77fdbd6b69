import { WRITE_PLANS } from "../../runtime/write-plans.js";
import { DrawnHistory } from "./drawn-history.js";

/**
 * Runs the history of a seed with and without the shortcut for large sets and maps. Returns the first difference
 * between the outcomes or the stored rows, or a problem that `verify` has found, or else `undefined`.
 */
export const compareHistory = async (seed: number): Promise<string | undefined> => {
  const usual = WRITE_PLANS.largePartsMin;
  // Most seeds lower the threshold, because small sets are cheap, and their changes collide more often.
  const size = seed % 16 === 0 ? usual : 3 + (Math.abs(seed) % 4);
  const [shortened, general] = [new DrawnHistory(seed, size), new DrawnHistory(seed, size)];
  try {
    WRITE_PLANS.largePartsMin = size;
    await shortened.run();
    WRITE_PLANS.largePartsMin = Number.POSITIVE_INFINITY;
    await general.run();
    for (let at = 0; at < Math.max(shortened.log.length, general.log.length); at += 1)
      if (shortened.log[at] !== general.log[at])
        return `With the shortcut: ${shortened.log[at]}\nWithout the shortcut: ${general.log[at]}`;
    const [problem] = await shortened.verify();
    return problem === undefined ? undefined : `verify reports ${JSON.stringify(problem)}`;
  } finally {
    WRITE_PLANS.largePartsMin = usual;
    await shortened.close();
    await general.close();
  }
};
