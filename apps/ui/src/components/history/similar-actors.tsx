import { useEffect, useState } from "preact/hooks";
import { addressOf, type HistoryRoute } from "../../model/data/route.js";
import { actorCandidates, importIn } from "../../model/data/transaction-text.js";
import { useData } from "../data/data-context.js";

const RECENT_TRANSACTIONS = 200;

/** Suggests similar actor names when a search finds nothing, such as `app ann` for `ann`. */
export const SimilarActors = ({ route, by }: { readonly route: HistoryRoute; readonly by: string }) => {
  const { api } = useData();
  const { entry, site, since, isDeleted } = route;
  const [actors, setActors] = useState<readonly string[]>([]);
  useEffect(() => {
    setActors([]);
    const stopped = new AbortController();
    const { signal } = stopped;
    const hasMatches = async (actor: string): Promise<boolean> =>
      isDeleted
        ? (await api.deleted({ by: actor, site, since, limit: 1 }, signal)).entries.length > 0
        : (await api.history({ entry, by: actor, site, since, limit: 1 }, signal)).transactions.length > 0;
    const find = async (): Promise<readonly string[]> => {
      const { transactions } = await api.history({ entry, site, since, limit: RECENT_TRANSACTIONS }, signal);
      const candidates = actorCandidates(
        by,
        transactions.map((one) => one.by),
      );
      const matches = await Promise.all(candidates.map(hasMatches));
      return candidates.filter((_, at) => matches[at]);
    };
    void find().then(setActors, () => undefined);
    return () => stopped.abort();
  }, [api, by, entry, site, since, isDeleted]);
  if (actors.length === 0) return null;
  return (
    <>
      {" "}
      Did you mean{" "}
      {actors.map((actor, index) => (
        <span key={actor}>
          {index > 0 && " or "}
          <a href={addressOf({ view: "history", ...route, by: actor, cursor: undefined })}>
            <bdi>{importIn(actor) ?? actor}</bdi>
          </a>
        </span>
      ))}
      ?
    </>
  );
};
