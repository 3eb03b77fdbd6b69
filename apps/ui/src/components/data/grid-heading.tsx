import type { EntryJson } from "@concordat/http-api/json";
import { ArrowDown, ArrowUp } from "lucide-preact";
import { type Column, exampleIn } from "../../model/data/columns.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { isSortable, nextSort, parseSort } from "../../model/data/sort-order.js";
import { HeadingFilter } from "./heading-filter.js";

export interface GridHeadingProps {
  readonly column: Column;
  readonly isNumeric: boolean;
  readonly route: TableRoute;
  /** The table's current sort order, which may be the default order. */
  readonly sort: string | undefined;
  readonly entries: readonly EntryJson[];
  readonly onOnly: (condition: string) => void;
}

/** Renders a column header with its filter. Clicking the name sorts the table. */
export const GridHeading = ({ column, isNumeric, route, sort, entries, onOnly }: GridHeadingProps) => {
  const { name } = column;
  const { kind, search, filter } = route;
  const sorted = sort === undefined ? undefined : parseSort(sort);
  const order = sorted?.name === name ? (sorted.isReverse ? "descending" : "ascending") : undefined;
  return (
    <th scope="col" class={isNumeric ? "number" : undefined} aria-sort={order} aria-label={name} data-column={name}>
      <div class="column-name">
        {isSortable(column.rules) ? (
          <a
            href={addressOf({
              view: "table",
              kind,
              search,
              filter,
              sort: nextSort(sort, name, route.sort === undefined),
            })}
            title={`Sort by ${name}`}
          >
            <bdi>{name}</bdi>
            {order && (order === "ascending" ? <ArrowUp /> : <ArrowDown />)}
          </a>
        ) : (
          <bdi>{name}</bdi>
        )}
        <HeadingFilter column={column} example={exampleIn(entries, name)} onOnly={onOnly} />
      </div>
    </th>
  );
};
