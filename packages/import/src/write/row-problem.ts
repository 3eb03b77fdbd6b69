import { problemOfError } from "@concordat/json";

/** Returns a `Problem` that names the line of the row that has caused `error`, unless a line is already named. */
export const problemAt = (line: number | undefined, error: unknown): unknown => {
  const problem = problemOfError(error);
  return line === undefined || problem.members.operation !== undefined ? problem : problem.with({ operation: line });
};

/** Maps rows with `convert`. An error names the line of its row. */
export const mapRows = <Row extends { readonly line: number }, T>(
  rows: readonly Row[],
  convert: (row: Row, at: number) => T,
): T[] =>
  rows.map((row, at) => {
    try {
      return convert(row, at);
    } catch (error) {
      throw problemAt(row.line, error);
    }
  });
