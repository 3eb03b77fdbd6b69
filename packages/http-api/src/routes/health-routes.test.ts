import { ProtocolError } from "@concordat/protocol";
import type { PartnerOptions } from "@concordat/replica";
import { expect, it } from "vitest";
import type { StatusJson } from "../status/status-json.js";
import { openApi } from "../testing/api-under-test.js";

const unreachable: PartnerOptions = {
  origin: "repl://nowhere:1",
  type: "mutual-pull",
  automaticRefresh: false,
  connect: () => Promise.reject(new ProtocolError("connection_refused", "connection refused", { blame: "peer" })),
};

it("reports the status of a node without partners", async () => {
  const { send, create, replica } = await openApi();
  await create({ a: 1 });
  const status = (await (await send("GET", "/v1/status")).json()) as StatusJson;
  expect(status).toMatchObject({
    verdict: "Running without partners, holding 1 entry.",
    health: "ok",
    version: "1.2.3",
    domainUuid: replica.domainUuid,
    serverUuid: replica.serverUuid,
    totals: { liveEntries: 1, tombstones: 0 },
    partners: [],
  });
  expect(status.ruv[replica.serverUuid]?.seen).toMatch(/^\d{4}-.*\.\d{6}Z$/);
  expect(await (await send("GET", "/livez")).json()).toEqual({ live: true });
  expect((await send("GET", "/readyz")).status).toBe(200);
});

it("a new node reports that it has not pulled anything yet", async () => {
  const { send } = await openApi({ partners: [unreachable] });
  const response = await send("GET", "/readyz");
  expect(response.status).toBe(503);
  expect(await response.json()).toMatchObject({
    ready: false,
    reasons: ["This node has not pulled any data yet.", expect.any(String)],
  });
  expect((await send("GET", "/livez")).status).toBe(200);
  await expect
    .poll(async () => ((await (await send("GET", "/v1/status")).json()) as StatusJson).partners[0]?.state)
    .toBe("unreachable");
});

it("reports not ready but keeps serving while the application shuts down", async () => {
  const { send, create } = await openApi({}, { isStopping: () => true });
  const response = await send("GET", "/readyz");
  expect(response.status).toBe(503);
  expect(await response.json()).toEqual({ ready: false, reasons: ["The node is shutting down."] });
  expect(await create({ a: 1 })).toMatchObject({ attributes: { a: 1 } });
  expect((await send("GET", "/livez")).status).toBe(200);
});
