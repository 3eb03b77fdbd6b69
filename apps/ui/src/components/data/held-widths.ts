/** Freezes the column widths until the returned function is called, so that live updates do not shift the layout. */
export const holdWidths = (table: HTMLTableElement): (() => void) => {
  const headings = [...(table.rows[0]?.cells ?? [])];
  const widths = headings.map((heading) => heading.getBoundingClientRect().width);
  for (const [at, heading] of headings.entries()) heading.style.setProperty("--held", `${widths[at]}px`);
  table.dataset.held = "";
  return () => {
    delete table.dataset.held;
  };
};

/** Widens each frozen column whose numbers no longer fit. The other columns keep their widths. */
export const fitNumbers = (table: HTMLTableElement): void => {
  for (const heading of table.querySelectorAll<HTMLTableCellElement>("thead th.number")) {
    const cells = [...(table.tBodies[0]?.rows ?? [])].flatMap((row) => row.cells[heading.cellIndex] ?? []);
    const neededPx = Math.max(0, ...cells.map(widthNeededBy));
    if (neededPx > heading.getBoundingClientRect().width)
      heading.style.setProperty("--held", `${Math.ceil(neededPx)}px`);
  }
};

const widthNeededBy = (cell: HTMLTableCellElement): number => {
  const { paddingLeft, paddingRight } = getComputedStyle(cell);
  const textPx = cell.querySelector("bdi")?.getBoundingClientRect().width ?? 0;
  return textPx + Number.parseFloat(paddingLeft) + Number.parseFloat(paddingRight);
};
