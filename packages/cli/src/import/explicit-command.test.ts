import type { PlannedBytes } from "@concordat/import";
import { expect, it } from "vitest";
import { explicitCommand } from "./explicit-command.js";

const CSV = { plan: { kind: "table", separator: "," }, encoding: "UTF-8" } as PlannedBytes;

it("names the configuration file, so that the command imports into the same node", () => {
  const print = (configFile?: string): string =>
    explicitCommand(
      "prices.csv",
      CSV,
      { key: ["sku"] },
      { keyColumns: ["sku"], rows: { listed: 1, keyed: 1, known: 0 } },
      configFile,
    );
  const command = "concordat import prices.csv --key sku --encoding utf-8 --separator ,";
  expect(print("/etc/my node/server.toml")).toBe(`${command} -c '/etc/my node/server.toml'`);
  expect(print()).toBe(command);
});
