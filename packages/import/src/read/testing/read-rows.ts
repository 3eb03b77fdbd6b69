import { TextError } from "@concordat/config";
import { presentMembers } from "../foreign-values.js";
import type { Row } from "../row.js";

/** The attributes of each row, without empty cells, and at last what is wrong with a row. */
export const readRows = async (rows: AsyncIterable<Row>): Promise<unknown[]> => {
  const found: unknown[] = [];
  try {
    for await (const { attributes } of rows) found.push(presentMembers(attributes));
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    found.push(`line ${error.line} ${error.message}: ${error.remedy}`);
  }
  return found;
};
