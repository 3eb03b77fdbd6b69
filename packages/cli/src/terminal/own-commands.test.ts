import { expect, it } from "vitest";
import { namingFile } from "./own-commands.js";

it.each([
  ["There are no tokens. To create one, run: concordat token create NAME --scope read", true],
  ["Choose another name, or revoke the existing token first: concordat token revoke backup-2", true],
  ["  concordat members approve", true],
  ["concordat resume repl://b.example:8444", true],
  ["the first pulls take long: concordat status says how they are", false],
  ["run: concordat server -c server.toml", false],
  ["on repl://b.example:8444: concordat resume repl://a.example:8444", false],
  ["Run this on each of the others: concordat members approve repl://b.example:8444", false],
  ["concordat resume 'repl://[::1]:8444'", true],
  ["  concordat join cj1_abc --origin repl://ITS-NAME:8444", false],
  ["nothing is wrong", false],
])("appends -c only if the line ends with a command for this node: %s", (line, isNamed) => {
  expect(namingFile(line, "/etc/my node/server.toml")).toBe(isNamed ? `${line} -c '/etc/my node/server.toml'` : line);
  expect(namingFile(line, undefined)).toBe(line);
});
