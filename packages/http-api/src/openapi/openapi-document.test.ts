import { PROBLEMS } from "@concordat/json";
import { describe, expect, it } from "vitest";
import { openApi } from "../testing/api-under-test.js";
import { openapiDocument } from "./openapi-document.js";

interface Described {
  readonly openapi: string;
  readonly info: { readonly version: string };
  readonly paths: Readonly<Record<string, Readonly<Record<string, { readonly operationId: string }>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, unknown>> };
}

const text = JSON.stringify(openapiDocument("1.2.3"));
const document = JSON.parse(text) as Described;

describe("the OpenAPI document", () => {
  it("serves the OpenAPI document", async () => {
    const { send } = await openApi();
    const response = await send("GET", "/openapi.json");
    expect(response.headers.get("Content-Type")).toBe("application/json");
    expect(await response.json()).toEqual(document);
    expect([document.openapi, document.info.version]).toEqual(["3.1.0", "1.2.3"]);
  });

  it("the OpenAPI document describes every route and nothing else", async () => {
    const { app } = await openApi();
    const routes = app.routes
      .filter(({ method }) => method !== "ALL")
      .map(({ method, path }) => `${method} ${path.replace(/:(\w+)/g, "{$1}")}`);
    const described = Object.entries(document.paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
    );
    expect(described.sort()).toEqual([...new Set(routes)].sort());
  });

  it("the OpenAPI document defines exactly the schemas that it refers to", () => {
    const referred = [...text.matchAll(/"#\/components\/schemas\/(\w+)"/g)].map(([, name]) => name);
    expect([...new Set(referred)].sort()).toEqual(Object.keys(document.components.schemas).sort());
  });

  // Client generators turn such a schema into a type alias that refers to itself, which does not compile.
  it("the OpenAPI document has no schema that refers to itself only through arrays and unions", () => {
    const { schemas } = document.components;
    const needs = (schema: unknown): string[] => {
      const { $ref, items, prefixItems, anyOf, oneOf, allOf } = schema as Record<string, unknown>;
      if (typeof $ref === "string") return $ref.split("/").slice(-1);
      return [items, prefixItems, anyOf, oneOf, allOf].flat().filter(Boolean).flatMap(needs);
    };
    for (const [name, schema] of Object.entries(schemas)) {
      const reached = new Set(needs(schema));
      for (const other of reached) for (const next of needs(schemas[other] ?? {})) reached.add(next);
      expect([...reached]).not.toContain(name);
    }
  });

  it("the OpenAPI document lists every problem type, and gives each operation a unique ID", () => {
    for (const code of Object.keys(PROBLEMS)) expect(text).toContain(`urn:concordat:error:${code}`);
    const ids = Object.values(document.paths).flatMap((methods) =>
      Object.values(methods).map((one) => one.operationId),
    );
    expect(new Set(ids).size).toBe(ids.length);
  });
});
