import { createNodeMetrics } from "@concordat/daemon/testing";
import { withGeneratedTables } from "./generated-tables.js";

/** The name, help text and kind of each metric, except for the process metrics. */
export const metricsOf = async (): Promise<{ name: string; help: string; kind: string }[]> => {
  const metrics = createNodeMetrics();
  metrics.serve({ status: () => NO_STATUS, countConflicts: async () => undefined });
  const text = await metrics.text();
  return [...text.matchAll(/^# HELP (concordat_\w+) (.*)\n# TYPE \w+ (\w+)$/gm)].map(
    ([, name = "", help = "", kind = ""]) => ({ name, help, kind }),
  );
};

/** A placeholder status, which is sufficient because metric names and help texts do not depend on the status. */
const NO_STATUS = {
  partners: [],
  refusedConnections: [],
  ruv: {},
  totals: { liveEntries: 0, tombstones: 0, recordBytes: 0 },
  startedAt: "1970-01-01T00:00:00Z",
} as unknown as Parameters<ReturnType<typeof createNodeMetrics>["serve"]>[0]["status"] extends () => infer S
  ? S
  : never;

/** Returns `docs/reference/metrics.md` with the current table of metrics. */
export const metricsPage = async (page: string): Promise<string> =>
  withGeneratedTables(page, {
    metrics: [
      "| Metric | Type | Meaning |",
      "|---|---|---|",
      ...(await metricsOf()).map(({ name, kind, help }) => `| \`${name}\` | ${kind} | ${help} |`),
    ],
  });
