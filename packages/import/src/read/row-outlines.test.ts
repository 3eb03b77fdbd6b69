import type { JsonObject } from "@concordat/json";
import type { Uuid } from "@concordat/replica";
import { expect, test } from "vitest";
import { replicaTarget } from "./import-target.js";
import { type SendOptions, sendRows } from "./send.js";
import { openImporting } from "./testing/importing-replica.js";

const uuidAt = (at: number): Uuid => `00000000-0000-4000-8000-${String(at).padStart(12, "0")}` as Uuid;

const EMPTY_CELLS = { at: null, stars: null, to: null, weight: null, Text: null };
const VALID_CELLS = { at: "2026-01-01T00:00:00Z", stars: 1 };
const VALID_LINK = { kind: "link", to: uuidAt(1_100), weight: 2, text: null };

/** Compares 1,200 rows with a node that has the entries 1,100 and 1,101, and has deleted the entry 1,102. */
const compare = async (unusual: JsonObject, isOldNode: boolean, isPart?: true) => {
  const { replica } = await openImporting({
    note: { text: { type: "string" }, at: { type: "date" }, stars: { type: "integer" } },
  });
  for (const [at, text] of ["same", "other", "deleted"].entries())
    await replica.create({ kind: "note", text }, { uuid: uuidAt(1_100 + at) });
  await replica.create({ kind: "link", to: uuidAt(1_100), weight: 1 });
  await replica.delete(uuidAt(1_102));
  const request = { id: uuidAt(0), file: "notes.ndjson", isPlan: true };
  const send = await replicaTarget(replica).sender(request);
  const textsSent: number[] = [];
  const post: SendOptions["post"] = async <Answer>(route: string, body: unknown) => {
    textsSent.push(String(body).split('"text"').length - 1);
    return { ...(await send<Answer>(route, body)), ...(isOldNode && { checkedAttributes: undefined }) };
  };
  async function* rows() {
    for (let line = 1; line <= 1_200; line += 1) {
      const attributes = { ...(isPart && EMPTY_CELLS), kind: "note", text: "same", ...(line === 600 && VALID_CELLS) };
      if (isPart && line === 650) Object.assign(attributes, VALID_LINK);
      const since = line === 1_102 ? 1 : undefined;
      yield { line, uuid: uuidAt(line), isPart, since, attributes: { ...attributes, ...(line === 700 && unusual) } };
    }
  }
  const sent = await sendRows(rows(), { request, post });
  return { textsSent, sent: { ...sent, print: sent.print, failure: sent.failure?.error } };
};

test.each(["JSON", "CSV"])(
  "after a batch of new %s rows, only the rows of existing entries are sent whole",
  async (format) => {
    const { sent, textsSent } = await compare({}, false, format === "CSV" || undefined);
    expect(textsSent).toEqual([500, 1, 0, 3]);
    expect(sent.counts).toEqual({ created: 1_197, same: 1, changed: 1, deleted: 1, kept: 0 });
  },
);

test.each<[JsonObject, true | undefined]>([
  [{ Text: "misspelled" }, undefined],
  [{ at: "2026-01-01 12:00" }, undefined],
  [{ Text: "misspelled" }, true],
  [{ stars: "many" }, true],
  [{ kind: "link", weight: "heavy" }, true],
  [{ kind: "link", to: "raw key" }, true],
])("outlines find the same problem as whole rows in %o (CSV: %s)", async (unusual, isPart) => {
  const [outlined, whole] = [await compare(unusual, false, isPart), await compare(unusual, true, isPart)];
  expect(whole.textsSent.slice(0, 2)).toEqual([500, 500]);
  expect(
    whole.sent.misfits.size + whole.sent.warnings.size + whole.sent.rawKeys.size + (whole.sent.failure ? 1 : 0),
  ).toBe(1);
  expect(outlined.sent).toEqual(whole.sent);
});
