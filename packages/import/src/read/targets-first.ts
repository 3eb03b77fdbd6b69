import type { ImportRequest } from "../write/import-request.js";
import { referredRows } from "../write/referred-rows.js";
import type { Row } from "./row.js";

type Request = Pick<ImportRequest, "kind" | "references" | "decimal">;

/**
 * Reorders the rows of a file that refers to its own rows, so that no batch refers to an entry of a later batch. Such a
 * file is held in memory. The rows of any other file pass through unchanged.
 */
export async function* targetsFirst(rows: AsyncIterable<Row>, request: Request): AsyncGenerator<Row> {
  const mayBeTarget = ({ attributes }: Row) =>
    request.kind === undefined ? "kind" in attributes : request.references?.some(({ kind }) => kind === request.kind);
  const held: Row[] = [];
  for await (const row of rows) {
    if (held.length > 0 || mayBeTarget(row)) held.push(row);
    else yield row;
  }
  const targetsOf = referredRows(held, request);
  const sent = new Set<Row>();
  // A target comes after a row that refers to it only if the two rows are part of a cycle.
  const awaited = new Set<Row>();
  for (const row of inPostOrder(held, targetsOf)) {
    yield awaited.size > 0 ? { ...row, staysInBatch: true } : row;
    sent.add(row);
    awaited.delete(row);
    for (const target of targetsOf(row)) if (!sent.has(target)) awaited.add(target);
  }
}

/** Traverses the rows depth first. It uses its own stack, because a chain of references may be as long as the file. */
function* inPostOrder(rows: readonly Row[], targetsOf: (row: Row) => Row[]): Generator<Row> {
  const visited = new Set<Row>();
  const stack: { readonly row?: Row; readonly rest: Iterator<Row> }[] = [{ rest: rows.values() }];
  for (let top = stack.at(-1); top; top = stack.at(-1)) {
    const { done, value: row } = top.rest.next();
    if (done) {
      stack.pop();
      if (top.row) yield top.row;
    } else if (!visited.has(row)) {
      visited.add(row);
      stack.push({ row, rest: targetsOf(row).values() });
    }
  }
}
