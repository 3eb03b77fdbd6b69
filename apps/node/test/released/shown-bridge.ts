import type { PostgresBridgeOptions } from "@concordat/concordat/postgres";

export const BRIDGE_KINDS = {
  product: { sku: { type: "string" }, cents: { type: "integer" } },
  order: { cents: { type: "integer" } },
} as const;

export const BRIDGE_MAPPING: Omit<PostgresBridgeOptions, "pool"> = {
  published: ["product"],
  tables: { order: { name: "orders", toColumns: ({ cents }) => ({ cents }) } },
};
