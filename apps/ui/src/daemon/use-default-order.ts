import type { SchemaJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import { type DefaultOrder, defaultOrder } from "../model/data/sort-order.js";
import type { DataApi } from "./data-api.js";

const SAMPLES = 20;

/**
 * Chooses the first order of a kind from a few of its entries, and keeps it. Returns `undefined` until it has chosen.
 *
 * @param count at least the number of the kind's entries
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
    // An older daemon rejects `orderBy`. Its lists stay unsorted, because it might omit the entries without a name.
    void api.list({ kind, orderBy: "@uuid", limit: SAMPLES }, stopped.signal).then(
      ({ entries }) => setOrder(defaultOrder(schema, kind, entries, count)),
      () => setOrder({}),
    );
    return () => stopped.abort();
  }, [api, kind]);
  return order;
};
