import { doing, oneWay, run, runOn } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { rewordForApplication } from "./application-remedy.js";

it.each([
  doing("edit-configuration", "add a [retention.sale] table to server.toml"),
  doing("edit-configuration", "remove its table from this node's server.toml"),
  doing("edit-configuration", 'remove "price" from [attributes] in the server.toml of this site'),
  doing("pin-certificate", "copy the printed certificate into the server.toml of repl://b:1", "repl://b:1"),
  run("show-replication-certificate"),
  run("join", "TOKEN"),
])("replaces the file or the command of a daemon in %j", (step) => {
  const reworded = rewordForApplication(oneWay(step))[0]?.steps[0];
  expect(reworded?.argv).toBeUndefined();
  expect(reworded?.words).not.toMatch(/server\.toml|table|\[/);
});

it("keeps the commands that work in an application or are meant for another node", () => {
  const remedy = oneWay(run("refresh"), runOn("repl://b:1", "reload"));
  expect(rewordForApplication(remedy)).toEqual(remedy);
});
