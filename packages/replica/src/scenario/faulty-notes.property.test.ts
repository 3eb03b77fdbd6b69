// A site sends well-formed entries whose hidden notes contain arbitrary values. No other node may be harmed by them.

import {
  type AttributeState,
  deletedEntry,
  type EntryState,
  HIDDEN_NOTES,
  type NamedKind,
  type Value,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { AFTER_GAP, EMPTY, RECEIPT } from "../database/receipt.js";
import { transactionIdOf } from "../database/record-uuid.js";
import { backupOf } from "../testing/backups.js";
import { openFaultySite, sharedRights, totalAt, valueAt } from "../testing/faulty-site.js";
import { LIAR, madeUpEntry } from "../testing/lying-partner.js";
import { admit } from "../testing/sites.js";
import { closeAll, expectConverged, restart, SCHEMA } from "../testing/test-topology.js";

const NOTES = [...HIDDEN_NOTES.keys(), "x.concordat/history", RECEIPT, AFTER_GAP, EMPTY] as NamedKind[];

const number = fc.constantFrom<Value>(0, 1, 2, -1, 1.5, 2 ** 53, 1e308);
const text = fc.constantFrom<Value>("", "=", "~", "~x", "+x", "@=x", `=x ${LIAR}`, `-${LIAR}`, LIAR, "false");
const scalar = fc.oneof(number, text, fc.constantFrom<Value>(true, false, new Uint8Array(16), {}));
const row = fc.oneof(
  fc.array(scalar, { maxLength: 5 }),
  fc.tuple(text, number, number, text),
  fc.tuple(number, text, scalar, scalar),
);
const value = fc.oneof(scalar, row, fc.array(row, { maxLength: 2 }), fc.tuple(scalar, scalar, fc.array(row)));
const note = fc.record({
  type: fc.constantFrom(...NOTES),
  on: fc.constantFrom("area", "hits", "note", "h", ""),
  value,
});
const forgery = fc.record({
  target: fc.constantFrom("existing", "created again", "new", "record"),
  isDeleted: fc.boolean(),
  notes: fc.array(note, { minLength: 3, maxLength: 8 }),
});

test("the hubs open and replicate whatever hidden notes a site has sent", () =>
  fc.assert(
    fc.property(forgery, async ({ target, isDeleted, notes }) => {
      const { hq, hq2, liar, south, uuid, delta, now, pass, send, sync } = await openFaultySite();
      const id = now();
      const attributes = new Map<string, AttributeState>([
        ["area", valueAt(id, "shared")],
        ["hits", totalAt(id, 1)],
        ["note", valueAt(id, "false")],
      ]);
      for (const { type, on, value } of notes) {
        const state = attributes.get(on || type);
        const named = new Map(state?.named).set(type, writtenRegister(undefined, id, encodeValue(value)));
        attributes.set(on || type, { ...state, named });
      }
      const states: Record<string, EntryState> = {
        existing: { ...(await delta({})), attributes },
        "created again": madeUpEntry(id, { uuid, attributes }),
        new: madeUpEntry(id, { attributes }),
        record: madeUpEntry(id, { uuid: transactionIdOf(id), attributes }),
      };
      const state = states[target] as EntryState;
      await send(hq, [isDeleted || target === "record" ? deletedEntry(state, id) : state]).catch((error) =>
        expect(error).toMatchObject({ blame: "peer" }),
      );

      // The new index makes the hub read every entry while it opens.
      await restart(hq, { attributes: { ...SCHEMA, note: { index: true, unique: true } } });
      admit(hq, [liar, south], sharedRights);
      const sale = await south.replica.create({ area: "south" });
      await sync();
      expect(await hq2.replica.get(sale)).toBeDefined();
      for (const { replica } of [hq, south]) {
        await Promise.all([replica.query({}), replica.conflicts(), replica.history({}), replica.deletedEntries({})]);
        if ((await replica.get(uuid)) === undefined) continue;
        await replica.modify(uuid, { note: "honest" });
        // The site may have raised the counter to its limit, as it could with an ordinary increment.
        await replica
          .modify(uuid, { hits: { increment: 1 } })
          .catch((error) => expect(error).toMatchObject({ code: "invalid_change" }));
      }
      await hq.replica.revert({ site: "repl://liar" });
      await sync();
      await backupOf(hq);
      await expectConverged([hq, hq2]);
      pass(30 * 86_400_000);
      await sync();
      await outcomeOf(hq.replica.purge());
      await closeAll([hq, hq2, liar, south]);
    }),
  ));
