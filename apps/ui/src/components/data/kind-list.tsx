import { useKeptOrder } from "../../daemon/use-kept-order.js";
import type { Kinds } from "../../daemon/use-kinds.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { formatCount, formatEntries } from "../../model/quantity.js";

export interface KindListProps {
  readonly kinds: Kinds | undefined;
  readonly total: number;
  readonly route: TableRoute | undefined;
}

/** The maximum number of kinds to list. Users can find the remaining kinds with a filter. */
const KINDS_SHOWN = 200;

const UNNAMED = "kind eq null";

export const KindList = ({ kinds, total, route }: KindListProps) => {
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
        {kinds !== undefined && shown.length > 0 && kinds.unnamed > 0 && (
          <KindLink
            name="Without a kind"
            count={kinds.unnamed}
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
