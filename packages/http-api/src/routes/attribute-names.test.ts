import { expect, it } from "vitest";
import { openApi, problemOf } from "../testing/api-under-test.js";

const attributesIn = (entry: unknown): string => JSON.stringify((entry as { attributes: object }).attributes);

interface Described {
  readonly components: {
    readonly schemas: { readonly NewEntry: { readonly properties: { readonly attributes: Names } } };
  };
}

interface Names {
  readonly propertyNames: { readonly minLength: number; readonly maxLength: number };
}

it.each(["__proto__", "constructor", "toString", "hasOwnProperty", "then", "length", "0"])(
  "allows the name %s for attributes and nested properties",
  async (name) => {
    const { send } = await openApi();
    const holding = (value: unknown): string => `{${JSON.stringify(name)}:${JSON.stringify(value)}}`;
    const body = (value: unknown): string => `{"attributes":{${JSON.stringify(name)}:${holding(value)}}}`;
    const created = await send("POST", "/v1/entries", body("created"));
    expect(created.status).toBe(201);
    const { uuid } = (await created.json()) as { uuid: string };
    const path = `/v1/entries/${uuid}`;
    const shown = async (): Promise<string> => attributesIn(await (await send("GET", path)).json());
    expect(await shown()).toBe(`{${JSON.stringify(name)}:${holding("created")}}`);
    for (const [method, at] of [
      ["PATCH", path],
      ["POST", `${path}/modify`],
      ["PUT", path],
    ] as const) {
      expect((await send(method, at, body(method))).status, `${method} ${at}`).toBe(200);
      expect(await shown(), `${method} ${at}`).toBe(`{${JSON.stringify(name)}:${holding(method)}}`);
    }
    expect((await send("PATCH", path, `{"attributes":{${JSON.stringify(name)}:null}}`)).status).toBe(200);
    expect(await shown()).toBe("{}");
  },
);

it("the OpenAPI document allows the same attribute names as the node", async () => {
  const { send } = await openApi();
  const description = (await (await send("GET", "/openapi.json")).json()) as Described;
  const { minLength, maxLength } = description.components.schemas.NewEntry.properties.attributes.propertyNames;
  const statusOf = async (length: number): Promise<number> => {
    const response = await send("POST", "/v1/entries", { attributes: { ["n".repeat(length)]: 1 } });
    if (!response.ok) expect(await problemOf(response)).toMatchObject({ code: "invalid_change" });
    return response.status;
  };
  const lengths = [minLength - 1, minLength, maxLength, maxLength + 1];
  expect(await Promise.all(lengths.map(statusOf))).toEqual([422, 201, 201, 422]);
});

it("an empty merge patch changes nothing", async () => {
  const { send, create } = await openApi();
  const { uuid } = await create({ a: 1 });
  const before = await send("GET", `/v1/entries/${uuid}`);
  for (const patch of ["{}", '{"attributes":{}}']) {
    const type = { "Content-Type": "application/merge-patch+json" };
    const after = await send("PATCH", `/v1/entries/${uuid}`, patch, type);
    expect([after.status, after.headers.get("ETag")]).toEqual([200, before.headers.get("ETag")]);
  }
  expect(await problemOf(await send("PATCH", `/v1/entries/${uuid}`, "null"))).toMatchObject({ code: "invalid_body" });
});
