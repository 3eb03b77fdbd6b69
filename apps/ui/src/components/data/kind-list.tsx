import { useKeptOrder } from "../../daemon/use-kept-order.js";
import type { Kinds } from "../../daemon/use-kinds.js";
import { useMatchCount } from "../../daemon/use-match-count.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { formatCount, formatEntries } from "../../model/quantity.js";
import { useData } from "./data-context.js";

export interface KindListProps {
  readonly kinds: Kinds | undefined;
  readonly total: number;
  readonly route: TableRoute | undefined;
}

/** The maximum number of kinds to list. Users can find the remaining kinds with a filter. */
const KINDS_SHOWN = 200;

const UNNAMED = "kind eq null";

export const KindList = ({ kinds, total, route }: KindListProps) => {
  const { api, feed } = useData();
  // The node's `unnamed` also includes the entries whose kind is not a string, which the tab's filter does not list.
  const hasUnnamed = kinds !== undefined && kinds.kinds.length > 0 && kinds.unnamed > 0;
  const unnamed = useMatchCount(api, feed, hasUnnamed ? { filter: UNNAMED } : undefined) ?? 0;
  const isAll = route !== undefined && route.kind === undefined && route.filter !== UNNAMED;
  const shown = useKeptOrder(kinds?.kinds ?? [], ({ kind }) => kind, kinds?.isWhole !== true).slice(0, KINDS_SHOWN);
  return (
    <nav class="kinds" aria-label="Entry kinds">
      <p class="kinds-title">Kinds</p>
      <ul>
        <KindLink name="All entries" count={total} to={{}} isCurrent={isAll} />
        {shown.map(({ kind, entries }) => (
          <KindLink key={kind} name={kind} count={entries} to={{ kind }} isCurrent={route?.kind === kind} />
        ))}
        {unnamed > 0 && (
          <KindLink
            name="Without a kind"
            count={unnamed}
            to={{ filter: UNNAMED }}
            isCurrent={route?.kind === undefined && route?.filter === UNNAMED}
          />
        )}
      </ul>
      {kinds && kinds.kinds.length > shown.length && (
        <p class="hint">and {formatCount(kinds.kinds.length - shown.length)} more kinds</p>
      )}
      {kinds?.isWhole === false && <p class="hint">Counted {formatEntries(kinds.searched)} so far</p>}
    </nav>
  );
};

interface KindLinkProps {
  readonly name: string;
  readonly count: number;
  readonly to: TableRoute;
  readonly isCurrent: boolean;
}

const KindLink = ({ name, count, to, isCurrent }: KindLinkProps) => (
  <li>
    <a href={addressOf({ view: "table", ...to })} aria-current={isCurrent ? "page" : undefined}>
      <bdi>{name === "" ? "(empty)" : name}</bdi> <span class="count">{formatCount(count)}</span>
    </a>
  </li>
);
