import { useEffect, useState } from "react";

/**
 * A React hook that returns the latest result of a live query, and re-renders the component when the result changes. It
 * returns `undefined` until the first result for the current `dependencies` has arrived. A query error is thrown to the
 * nearest error boundary.
 *
 * @param follow starts the query. It may call `live`, `liveTotals` or `liveStatus`.
 * @param dependencies the values that `follow` uses, as for `useEffect`.
 *
 * @example
 * ```ts
 * import { type Client, defineKinds } from "@concordat/client";
 * import { useLiveQuery } from "@concordat/client/react";
 *
 * const kinds = defineKinds({ task: { area: { type: "string" }, status: { type: "string" } } });
 *
 * export const useTasks = (db: Client<typeof kinds>, status: string) =>
 *   useLiveQuery(() => db.kinds.task.live({ where: { status } }), [db, status])?.entries;
 * ```
 */
export const useLiveQuery = <T>(follow: () => AsyncIterable<T>, dependencies: readonly unknown[]): T | undefined => {
  const [latest, setLatest] = useState<{ readonly dependencies: readonly unknown[]; readonly result: T }>();
  useEffect(() => {
    const results = follow()[Symbol.asyncIterator]();
    const read = async (): Promise<void> => {
      for await (const result of { [Symbol.asyncIterator]: () => results }) setLatest({ dependencies, result });
    };
    read().catch((error: unknown) =>
      setLatest(() => {
        throw error;
      }),
    );
    return () => void results.return?.();
    // The caller lists what `follow` depends on.
  }, dependencies);
  return latest?.dependencies.every((one, at) => Object.is(one, dependencies[at])) ? latest.result : undefined;
};
