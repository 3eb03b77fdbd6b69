import { createHash } from "node:crypto";
import { NO_LINEAGE, PartedRuv, type Ruv, type RuvRow, type ServerUuid } from "@concordat/crdt";
import fc from "fast-check";
import { expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { RememberedRuv } from "./remembered-ruv.js";

const sha256 = (bytes: Uint8Array): Uint8Array => createHash("sha256").update(bytes).digest();

const PEER = { features: [], software: "another" };

const server = fc.nat(400).map((number) => {
  const digits = ((number * 37) % 256).toString(16).padStart(2, "0");
  return `${digits}000000-0000-4000-8000-${number.toString(16).padStart(12, "0")}` as ServerUuid;
});

const row: fc.Arbitrary<RuvRow> = fc
  .tuple(fc.nat(9), fc.nat(9))
  .map(([one, other]) => ({ seen: Math.max(one, other), purged: Math.min(one, other), lineage: NO_LINEAGE }));

const rows = fc.array(fc.tuple(server, row), { maxLength: 100 });

/** Returns the rows in sorted order, without all-zero rows, which carry no information. */
const sortedRows = (ruv: Ruv): unknown =>
  [...ruv].filter(([, { seen }]) => seen > 0).sort(([one], [other]) => (one < other ? -1 : 1));

test("each side reconstructs the other's version vector, regardless of how the vectors change between requests", () => {
  const moves = fc.array(fc.tuple(rows, rows), { minLength: 1, maxLength: 5 });
  fc.assert(
    fc.property(rows, rows, rows, moves, (shared, ofConsumer, ofSupplier, steps) => {
      const common = PartedRuv.EMPTY.with(shared);
      let [consumer, supplier] = [common.with(ofConsumer), common.with(ofSupplier)];
      const [asking, answering] = [
        new RememberedRuv(sha256, DEFAULT_LIMITS, PEER),
        new RememberedRuv(sha256, DEFAULT_LIMITS, PEER),
      ];
      asking.takeRows(answering.rowsOfParts(asking.partsOf(consumer), supplier), consumer, true);
      expect(sortedRows(asking.takeSupplier().ruv)).toEqual(sortedRows(supplier));
      for (const [there, here] of steps) {
        [consumer, supplier] = [consumer.with(there), supplier.with(here)];
        const request = asking.requestFor(consumer);
        const ahead = request.rows.slice(0, request.rows.length >> 1);
        answering.addAhead(ahead);
        const received = answering.ruvOf({ ...request, rows: request.rows.slice(ahead.length) }, supplier);
        expect(sortedRows(received)).toEqual(sortedRows(consumer));
        const answer = answering.rowsBeforeBegin(supplier);
        if (answer === undefined) throw new Error("the supplier's vector should go in parts");
        asking.takeRows(answer, consumer, false);
        expect(sortedRows(asking.takeSupplier().ruv)).toEqual(sortedRows(supplier));
      }
    }),
  );
});
