import { expect, it } from "vitest";
import { openApi } from "../testing/api-under-test.js";

const open = async () => {
  const { send, create, replica } = await openApi({ attributes: { tags: { merge: "set" }, keys: { merge: "map" } } });
  const { uuid } = await create({ name: "ann", tags: ["x"], keys: { laptop: 1 } });
  /** Returns the status, and whether the request has stored anything. */
  const write = async (method: string, route: string, body: object): Promise<[number, boolean]> => {
    const before = replica.token();
    const headers = method === "PATCH" ? { "Content-Type": "application/merge-patch+json" } : {};
    const { status } = await send(method, `/v1/entries/${uuid}${route}`, body, headers);
    return [status, replica.token() !== before];
  };
  return write;
};

it.each([
  ["POST", "/modify", { attributes: { tags: { remove: ["absent"] } } }, true],
  ["POST", "/modify", { attributes: { name: "ann" } }, true],
  ["POST", "/modify", { attributes: { name: "ann" }, seen: { name: "ann" } }, false],
  ["POST", "/modify", { attributes: { tags: ["x"] } }, false],
  ["PATCH", "", { attributes: { name: "ann" } }, true],
  ["PATCH", "", { attributes: { keys: { laptop: 1 } } }, true],
  ["PATCH", "", { attributes: { keys: { phone: null } } }, true],
  ["PATCH", "", { attributes: { tags: ["x"] } }, false],
  ["PUT", "", { attributes: { name: "ann", tags: ["x"], keys: { laptop: 1 } } }, false],
])("%s %s %j stores an unchanged value: %s", async (method, route, body, isStored) => {
  expect(await (await open())(method, route, body)).toEqual([200, isStored]);
});

it("rejects the former option always", async () => {
  expect(await (await open())("POST", "/modify", { attributes: { name: "ann" }, always: true })).toEqual([422, false]);
});
