import type { EntryJson } from "@concordat/http-api/json";
import { type Column, exampleIn } from "../../model/data/columns.js";
import { nextSort, parseSort } from "../../model/data/local-order.js";
import { addressOf, type TableRoute } from "../../model/data/route.js";
import { HeadingFilter } from "./heading-filter.js";

export interface GridHeadingProps {
  readonly column: Column;
  readonly route: TableRoute;
  readonly isWhole: boolean;
  readonly entries: readonly EntryJson[];
  readonly onOnly: (condition: string) => void;
}

/** Renders a column header. Clicking it sorts the table, if the column is sortable. */
export const GridHeading = ({ column, route, isWhole, entries, onOnly }: GridHeadingProps) => {
  const { name, rules } = column;
  const { kind, search, filter, sort } = route;
  const sorted = sort === undefined ? undefined : parseSort(sort);
  const isSorted = sorted?.name === name;
  const order = isSorted ? (sorted.isReverse ? "descending" : "ascending") : undefined;
  const canSort = rules?.ordered === true || isWhole;
  return (
    <th scope="col" aria-sort={order} aria-label={name}>
      {canSort ? (
        <a href={addressOf({ view: "table", kind, search, filter, sort: nextSort(sort, name) })}>
          <bdi>{name}</bdi>
          <span aria-hidden="true">{order === undefined ? "" : order === "ascending" ? " ↑" : " ↓"}</span>
        </a>
      ) : (
        <bdi title={`To sort this many entries by ${name}, set "ordered = true" for it in the schema.`}>{name}</bdi>
      )}
      <HeadingFilter name={name} example={exampleIn(entries, name)} onOnly={onOnly} />
    </th>
  );
};
