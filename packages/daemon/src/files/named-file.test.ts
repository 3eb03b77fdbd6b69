import { resolve } from "node:path";
import { expect, it } from "vitest";
import { namedFile } from "./named-file.js";

it.for([undefined, "", "server.toml"])("omits server.toml if CONCORDAT_CONFIG is %j", (CONCORDAT_CONFIG) => {
  expect(namedFile("server.toml", { CONCORDAT_CONFIG })).toBeUndefined();
  expect(namedFile("other.toml", { CONCORDAT_CONFIG })).toBe(resolve("other.toml"));
});

it("names server.toml if a command without -c would read another node's file", () => {
  expect(namedFile("server.toml", { CONCORDAT_CONFIG: "other.toml" })).toBe(resolve("server.toml"));
});
