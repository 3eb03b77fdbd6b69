import { bytesToHex } from "@noble/hashes/utils.js";
import type { Asking } from "../asking.js";
import { expectType, FEATURE, fieldsOf, message, TYPE } from "../message.js";
import { elementsOf, hexOfLength, type Item, integerOf } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { ROW_BYTES, sumOfRows } from "../row-sum.js";
import { type Trial, withAsking } from "../trial.js";
import { must, NotTested, violation } from "../violation.js";

const pages = requirementsOf("supplier", "13.10 A vector in pages");

const [EQUAL, SENT] = [0, 2];
const END_OF_TIME = Number.MAX_SAFE_INTEGER;

const withPaging = (trial: Trial, use: (asking: Asking) => Promise<void>): Promise<void> =>
  withAsking(
    trial,
    (asking) => {
      if (asking.hello.features.includes(FEATURE.vectorPages)) return use(asking);
      throw new NotTested("the peer does not announce the vector-pages feature");
    },
    { features: [FEATURE.vectorPages] },
  );

/** Builds a range for a `VectorRanges` request, with the digest of `rows` and with `isFinal` set. */
const finalRange = (from: number, to: number, rows: readonly Uint8Array[]): Item => [from, to, sumOfRows(rows), true];

/** Sends `VectorRanges`, and returns the verdicts, the rows and the digest of the reply. */
const compare = async (asking: Asking, ranges: readonly Item[]) => {
  const reply = expectType(await asking.ask(message(TYPE.vectorRanges, ranges)), TYPE.rangeVerdicts, "VectorRanges");
  const verdicts = elementsOf(fieldsOf(reply, 1)[0], 0, "the verdicts").map((item) => integerOf(item, "a verdict"));
  const rows: Uint8Array[] = [];
  for (;;) {
    const [bytes, digest] = fieldsOf(expectType(await asking.receive("RowPage"), TYPE.rowPage, "RangeVerdicts"), 2);
    if (!(bytes instanceof Uint8Array) || bytes.length % ROW_BYTES !== 0)
      return violation(`the rows of a page are not binary data with ${ROW_BYTES} bytes for each row`);
    for (let at = 0; at < bytes.length; at += ROW_BYTES) rows.push(bytes.slice(at, at + ROW_BYTES));
    if (digest !== null) return { verdicts, rows, digest: hexOfLength(digest, 16, "the digest of the last page") };
  }
};

const seenOf = (row: Uint8Array): number => Number(new DataView(row.buffer, row.byteOffset).getBigUint64(16));

export const vectorRequirements: readonly Requirement[] = [
  pages(
    "vector.pages",
    "sends its rows for a final range whose digest differs, along with the digest of its whole version vector",
    async (trial) => {
      const { rows: earlier } = await trial.refreshed();
      await withPaging(trial, async (asking) => {
        const { digest, rows } = await compare(asking, [finalRange(1, END_OF_TIME, [])]);
        must(digest === bytesToHex(sumOfRows(rows)), "the digest of the last page is not the sum of the rows' hashes");
        const sent = new Map(rows.map((row) => [bytesToHex(row.subarray(0, 16)), seenOf(row)]));
        const isComplete = [...earlier].every(([server, { seen }]) => (sent.get(server) ?? 0) >= seen);
        must(isComplete, "the returned pages cover fewer changes than the version vector of an earlier stream");
      });
    },
  ),
  pages("vector.ranges", "sends no rows for a range whose digest matches its own", (trial) =>
    withPaging(trial, async (asking) => {
      const { rows } = await compare(asking, [finalRange(1, END_OF_TIME, [])]);
      const newest = rows.reduce((micros, row) => Math.max(micros, seenOf(row)), 0);
      if (newest < 2) throw new NotTested("the peer's version vector is empty");
      const older = rows.filter((row) => seenOf(row) < newest);
      const second = await compare(asking, [finalRange(1, newest, older), finalRange(newest, END_OF_TIME, [])]);
      must(
        second.verdicts.join() === [EQUAL, SENT].join(),
        `expected the verdicts 0 and 2, but got ${second.verdicts.join(" and ")}`,
      );
      must(
        second.rows.length === rows.length - older.length,
        "the peer did not send exactly the rows of the range that differs",
      );
    }),
  ),
];
