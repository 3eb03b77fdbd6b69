import { expect, test } from "vitest";
import { openApi } from "../testing/api-under-test.js";
import type { TimedRequest } from "./request-timing.js";

test.each([
  ["GET", "/v1/entries", "/v1/entries", "200"],
  ["GET", "/v1/entries/11111111-1111-4111-8111-111111111111", "/v1/entries/:uuid", "404"],
  ["DELETE", "/v1/status", "/v1/status", "405"],
  ["GET", "/v1/no/such/place", "/*", "404"],
])("%s %s is observed under the pattern %s", async (method, path, route, status) => {
  const observed: TimedRequest[] = [];
  const metrics = { text: async () => "", observeRequest: (request: TimedRequest) => void observed.push(request) };
  const { send } = await openApi({}, { metrics });
  await send(method, path);
  expect(observed).toEqual([{ method, route, status, seconds: expect.any(Number) }]);
});
