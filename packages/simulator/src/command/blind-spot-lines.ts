import type { SimulationReport } from "../simulate.js";

/** Formats the exemptions that the checks used, and the share of corrupted values that the checker missed. */
export const blindSpotLines = ({
  corruptions = {},
  exemptions = {},
}: Pick<SimulationReport, "corruptions" | "exemptions">): string[] => {
  const used = Object.entries(exemptions).map(([name, count]) => countLine(name, count));
  const shares = Object.entries(corruptions).map(
    ([type, { missed, tried }]) => `${countLine(type, missed)} of ${tried} (${((100 * missed) / tried).toFixed(1)}%)`,
  );
  return [...section("Exemptions:", used), ...section("Corruptions that the checker missed:", shares.sort())];
};

export const countLine = (name: string, count: number): string => `  ${name.padEnd(24)}${String(count).padStart(9)}`;

const section = (heading: string, lines: readonly string[]): string[] => (lines.length > 0 ? [heading, ...lines] : []);
