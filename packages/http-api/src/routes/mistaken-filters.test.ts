// A filter that no valid entry can satisfy is rejected, because its negation would match every entry.
import { domainRules } from "@concordat/replica";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { openApi } from "../testing/api-under-test.js";

const kinds = {
  order: {
    status: { type: "string" },
    year: { type: "integer", stored: "fiscal" },
    hold: { type: "boolean" },
    at: { type: "date" },
    stock: { merge: "counter" },
    sizes: { merge: "map", type: "number" },
    checked: { type: z.number() },
    locked: { type: z.boolean() },
    audited: { validate: z.boolean() },
    data: { type: "json" },
    buyer: { reference: "customer" },
  },
  customer: { status: { type: "integer" } },
} as const;

const statusOf = async ({ send }: Awaited<ReturnType<typeof openApi>>, path: string, parameters: object) =>
  (await send("GET", `/v1/${path}?${new URLSearchParams({ ...parameters })}`)).status;

describe.each(["entries", "totals"])("a filter of /v1/%s", (path) => {
  test.each([
    ...['year ne "2026"', 'fiscal ne "2026"', "year ne 1.5", 'hold ne "true"', "status ne 1", 'stock gt "0"'],
    ...['sizes.small ne "1"', 'checked ne "1"', 'at ne "soon"', 'buyer ne "7"', 'buyer[status eq "open"]'],
    ...["locked ne 1", 'locked ne "yes"', 'audited ne "true"'],
    ...['staus ne "open"', "not (staus pr)", "buyer[staus eq 1]"],
  ])("rejects %s", async (filter) => {
    const api = await openApi({ kinds });
    expect(await statusOf(api, path, { kind: "order", filter })).toBe(400);
  });

  test.each([
    ...["year gt 1.5", 'at eq "2026-01-01"', 'at sw "2026"', "sizes.small eq 1", 'data.any.thing eq "x"'],
    ...["locked ne true", "locked eq null", "audited eq false"],
    ...["status eq null", "buyer[status eq 1]", "stray eq 1", 'area eq "north"'],
  ])("accepts %s", async (filter) => {
    const api = await openApi({ kinds });
    await api.replica.create({ kind: "order", stray: 1 }, { exported: true });
    expect(await statusOf(api, path, { kind: "order", filter })).toBe(200);
  });

  test("is judged by the kinds that it can match", async () => {
    const api = await openApi({ kinds });
    const filters = ["status eq 1", "other eq 1", 'kind eq "note" and year eq "x"'];
    for (const filter of filters) expect(await statusOf(api, path, { filter }), filter).toBe(200);
    for (const filter of ["status eq true", 'kind eq "order" and other eq 1'])
      expect(await statusOf(api, path, { filter }), filter).toBe(400);
  });

  test("may use any name in a kind that only an operator has declared, unless the node is strict", async () => {
    const api = await openApi({ rules: "domain" });
    await domainRules(api.replica).state({ kind: "order", attribute: "year", rules: { type: "integer" } });
    const ask = (filter: string) => statusOf(api, path, { kind: "order", filter });
    expect([await ask("other eq 1"), await ask('year eq "1"')]).toEqual([200, 400]);
    api.replica.adjust({ strict: true });
    expect(await ask("other eq 1")).toBe(400);
  });
});

test("an export rejects an unknown name before its stream starts", async () => {
  const api = await openApi({ kinds });
  expect(await statusOf(api, "export", { filter: 'kind eq "order" and staus ne "open"' })).toBe(400);
});
