import { Problem } from "@concordat/http-api";
import { parseJson } from "@concordat/http-api/json";
import * as v from "valibot";

/**
 * Reads and validates a JSON request body. An empty body is treated as `{}`.
 *
 * @param shape an example of a valid body, for the error message
 */
export const readBody = async <T extends v.GenericSchema>(
  request: Request,
  schema: T,
  shape: string,
): Promise<v.InferOutput<T>> => {
  const text = await request.text();
  const parsed = v.safeParse(schema, text === "" ? {} : parseJson(text));
  if (parsed.success) return parsed.output;
  throw new Problem("invalid_body", `Expected a body such as ${shape}.`);
};
