import type { RuleJson } from "@concordat/daemon";
import type { SchemaJson } from "@concordat/http-api/json";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { DataApi } from "./data-api.js";
import { startPolling } from "./poll.js";

const NO_SCHEMA = JSON.stringify({ attributes: {} } satisfies SchemaJson);

/** The schema is polled, because the change feed reports only changes to entries. */
const INTERVAL_MS = 2_000;

/**
 * Returns the schema, or `undefined` until it has loaded. The result is the same object until the schema changes.
 *
 * @param rules the shared schema of a daemon. When it changes, the schema is read again at once.
 */
export const useSchema = (api: DataApi, rules: readonly RuleJson[] = []): SchemaJson | undefined => {
  const [text, setText] = useState<string | undefined>();
  const declarations = rules.map(({ name, statedAt }) => `${name} ${statedAt}`).join();
  useEffect(() => {
    const stopped = new AbortController();
    const read = async (): Promise<void> => {
      const answer = await api.schema(stopped.signal).then(JSON.stringify, () => undefined);
      if (!stopped.signal.aborted) setText((before) => answer ?? before ?? NO_SCHEMA);
    };
    startPolling(() => INTERVAL_MS, read, stopped.signal);
    return () => stopped.abort();
  }, [api, declarations]);
  return useMemo(() => (text === undefined ? text : JSON.parse(text)), [text]);
};
