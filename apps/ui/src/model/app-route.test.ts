import { expect, it } from "vitest";
import { type AppRoute, hrefOf, parseAppRoute } from "./app-route.js";

it.each<AppRoute>([
  { view: "overview" },
  { view: "nodes", search: "a/b ?&", role: "site", state: "offline", sort: "-Lag", page: 3 },
  { view: "invitations" },
  { view: "node" },
  { view: "node", name: "repl://[::1]:8444" },
  { view: "settings", tab: "tokens" },
  { view: "entry", uuid: "5422d531" },
])("round-trips the URL of the $view view", (route) => {
  expect(parseAppRoute(hrefOf(route))).toEqual(route);
});

it("tolerates URLs that were edited by hand", () => {
  expect(parseAppRoute("#/nodes?role=king&page=x")).toEqual({ view: "nodes" });
  expect(parseAppRoute("#/nodes/%")).toEqual({ view: "node", name: "%" });
  expect(parseAppRoute("#/nothing")).toBeUndefined();
});
