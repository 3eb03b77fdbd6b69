import { foreignKeysIn, spellingsOf, targetKeyIn } from "../write/foreign-key.js";
import type { ImportRequest } from "../write/import-request.js";
import type { Row } from "./row.js";

type Request = Pick<ImportRequest, "kind" | "references">;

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
  const targetsOf = targetFinder(held, request);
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

/** Returns a function that lists the rows that a row refers to. */
const targetFinder = (rows: readonly Row[], { kind, references = [] }: Request): ((row: Row) => Row[]) => {
  const finders = references.map((reference) => {
    const byKey = new Map<string, Row[]>();
    for (const row of rows) {
      const key = targetKeyIn(kind === undefined ? row.attributes : { ...row.attributes, kind }, reference);
      if (key !== undefined && !byKey.get(key)?.push(row)) byKey.set(key, [row]);
    }
    return ({ attributes }: Row) =>
      foreignKeysIn(attributes, reference)
        .flatMap(spellingsOf)
        .flatMap((key) => byKey.get(key) ?? []);
  });
  return (row) => finders.flatMap((find) => find(row));
};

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
