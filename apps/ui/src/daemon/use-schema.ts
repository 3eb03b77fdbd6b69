import type { SchemaJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import type { ChangeFeed } from "./change-feed.js";
import type { DataApi } from "./data-api.js";

const NO_SCHEMA: SchemaJson = { attributes: {} };

/**
 * Returns the schema, or `undefined` until it has loaded. The schema is fetched again whenever the change feed
 * reconnects or resets, because a configuration reload can change it.
 */
export const useSchema = (api: DataApi, feed: ChangeFeed): SchemaJson | undefined => {
  const [schema, setSchema] = useState<SchemaJson | undefined>();
  useEffect(() => {
    const stopped = new AbortController();
    const read = async (): Promise<void> => {
      const read = await api.schema(stopped.signal).catch(() => undefined);
      if (!stopped.signal.aborted) setSchema((before) => read ?? before ?? NO_SCHEMA);
    };
    void read();
    const end = feed.listen((uuid) => {
      if (uuid === undefined) void read();
    });
    return () => {
      stopped.abort();
      end();
    };
  }, [api, feed]);
  return schema;
};
