import { ChevronLeft, ChevronRight } from "lucide-preact";
import { useState } from "preact/hooks";
import { formatCount } from "../model/quantity.js";
import { Button } from "./button.js";
import { Table, type TableProps } from "./table.js";

export interface PagedTableProps<Row> extends TableProps<Row> {
  readonly pageSize: number;
  /** The page number, starting at 1, if the parent component controls the pagination. */
  readonly page?: number;
  readonly onPage?: (page: number) => void;
}

/** Renders one page of a table, so that the cost of rendering does not grow with the number of rows. */
export const PagedTable = <Row,>({ rows, pageSize, page: given, onPage, ...table }: PagedTableProps<Row>) => {
  const [own, setOwn] = useState(1);
  const pages = Math.max(1, Math.ceil(rows.length / pageSize));
  const page = Math.max(1, Math.min(given ?? own, pages));
  const start = (page - 1) * pageSize;
  const shown = rows.slice(start, start + pageSize);
  // The buttons are never `disabled`, because a button that becomes disabled loses focus.
  const turn = (to: number) =>
    to < 1 || to > pages ? { "aria-disabled": true } : { onClick: () => (onPage ?? setOwn)(to) };
  return (
    <div>
      <Table {...table} rows={shown} />
      {pages > 1 && (
        <nav class="pager" aria-label={`Pages of ${table.label}`}>
          <p role="status">
            {formatCount(start + 1)}–{formatCount(start + shown.length)} of {formatCount(rows.length)}
          </p>
          <Button isSmall data-repeatable icon={ChevronLeft} {...turn(page - 1)}>
            Previous
          </Button>
          <Button isSmall data-repeatable {...turn(page + 1)}>
            Next
            <ChevronRight />
          </Button>
        </nav>
      )}
    </div>
  );
};
