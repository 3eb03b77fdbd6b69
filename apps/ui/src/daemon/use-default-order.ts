import type { SchemaJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import { type DefaultOrder, defaultOrder } from "../model/data/sort-order.js";
import type { DataApi } from "./data-api.js";

const SAMPLES = 20;

/**
 * Chooses a kind's default sort order from a sample of its entries, and keeps that order. Returns `undefined` until the
 * sample has loaded.
 *
 * @param count an upper bound on the number of entries of the kind
 */
export const useDefaultOrder = (
  api: DataApi,
  schema: SchemaJson,
  kind: string | undefined,
  count: number,
): DefaultOrder | undefined => {
  const [order, setOrder] = useState<DefaultOrder | undefined>();
  useEffect(() => {
    const stopped = new AbortController();
    void api.list({ kind, orderBy: "@uuid", limit: SAMPLES }, stopped.signal).then(
      ({ entries }) => setOrder(defaultOrder(schema, kind, entries, count)),
      () => setOrder({}),
    );
    return () => stopped.abort();
  }, [api, kind]);
  return order;
};
