import { TextError } from "@concordat/config";
import { presentMembers } from "../foreign-values.js";
import type { Row } from "../row.js";

/** Collects the attributes of each row without empty cells. If a row is invalid, its error is the last element. */
export const readRows = async (rows: AsyncIterable<Row>): Promise<unknown[]> => {
  const found: unknown[] = [];
  try {
    for await (const { attributes } of rows) found.push(presentMembers(attributes));
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    found.push(`${error.sentence}. ${error.remedy}`);
  }
  return found;
};
