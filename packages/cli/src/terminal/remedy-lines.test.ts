import { doing, run } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { remedyLines } from "./remedy-lines.js";

const REMEDY = [
  { when: "if it should stay", steps: [run("resume", "--all")] },
  {
    when: "otherwise",
    steps: [
      doing("edit-configuration", "remove the partner's table from the configuration file of this node"),
      run("refresh-replication-consumer", "--from", "repl://b.example:8444"),
    ],
  },
];

it("prints a remedy on one line when the output is piped", () => {
  expect(remedyLines(REMEDY, undefined, undefined)).toEqual([
    expect.stringMatching(/^ {2}→ if it should stay, concordat resume --all; otherwise, remove .*:8444$/),
  ]);
});

it("prints each alternative remedy on a new line on a terminal, and wraps instructions but not commands", () => {
  expect(remedyLines(REMEDY, undefined, 50)).toEqual([
    "  → if it should stay, concordat resume --all",
    "  → otherwise:",
    "    remove the partner's table from the",
    "    configuration file of this node",
    "    then concordat refresh-replication-consumer --from repl://b.example:8444",
  ]);
});
