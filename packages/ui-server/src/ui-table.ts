import { tableOf } from "@concordat/import";
import type { UiSource } from "./ui-source.js";

/**
 * Returns entries as CSV in the format of `export --csv`. The parameters `filter` and `search`, or `uuids`, select the
 * entries. `decimal=comma` selects a decimal comma.
 */
export const tableResponse = async (source: UiSource, parameters: URLSearchParams): Promise<Response> => {
  const query = new URLSearchParams([...parameters].filter(([name]) => name !== "decimal"));
  const exported = async (): Promise<Response> => {
    if (!query.has("uuids")) return source.data(new Request(`http://localhost/v1/export?${query}`));
    const answer = await source.data(new Request(`http://localhost/v1/entries?${query}`));
    if (!answer.ok) return answer;
    const { entries } = (await answer.json()) as { readonly entries: readonly unknown[] };
    return new Response(entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
  };
  // Building the table reads the entries twice. Send the first request now, so that an error such as an invalid filter
  // can be returned.
  const first = await exported();
  if (!first.ok) return first;
  let unread: Response | undefined = first;
  async function* lines(): AsyncGenerator<Uint8Array> {
    const response = unread ?? (await exported());
    unread = undefined;
    if (response.body) yield* response.body;
  }
  const table = tableOf(lines, parameters.get("decimal") === "comma" ? "comma" : "point");
  return new Response(ReadableStream.from(table), { headers: { "Content-Type": "text/csv; charset=utf-8" } });
};
