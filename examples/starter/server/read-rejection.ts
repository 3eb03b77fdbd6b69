// The writes in a `rejection` entry have not passed the schema, so they may contain anything.
import type { RejectedWrite } from "concordat/client";
import * as v from "valibot";
import { addDays, dayOf, isDay } from "../shared/days.ts";
import { shorten } from "../shared/format.ts";
import type { Attributes } from "../shared/kinds.ts";
import { RECEIPT_TYPES, receiptIdOf, type Shop } from "../shared/receipts.ts";
import { unwrapValues } from "../shared/rejections.ts";
import type { Database } from "./node.ts";

const EntryUuid = v.pipe(v.string(), v.uuid(), v.toLowerCase());
const Write = v.object({ kind: v.string(), uuid: EntryUuid, changes: v.record(v.string(), v.unknown()) });
const Writes = v.fallback(v.pipe(v.string(), v.parseJson(), v.array(Write)), []);
const Day = v.pipe(v.string(), v.check(isDay));
const Instant = v.pipe(v.string(), v.isoTimestamp(), v.toDate());

/** Returns a rejection with the payments and refunds in its transaction, and whether each has arrived since. */
export const readRejection = async (db: Database, { timeZone }: Shop, rejection: Attributes<"rejection">) => {
  const { transaction, till, subject, reason } = rejection;
  const rejectedOn = dayOf(rejection.rejectedAt, timeZone);
  const writes = v.parse(Writes, rejection.writes) as unknown as RejectedWrite[];
  const receipts = [];
  for (const { uuid, changes } of writes.filter(({ kind }) => kind === "order").map(unwrapValues))
    for (const { type, on, at, by } of RECEIPT_TYPES) {
      // A cash-up that corrects the date of a wrong clock writes only the day. That day must wait for the receipt too.
      if (!changes[by] && !changes[on]) continue;
      const time = parseOptional(Instant, changes[at]);
      const stated = parseOptional(Day, changes[on]) ?? (time && dayOf(time, timeZone));
      const day = stated && isDay(stated) && stated <= addDays(rejectedOn, 1) ? stated : rejectedOn;
      // A cashier can retry a receipt, or enter it again. If the order has an earlier one, money changed hands twice.
      const order = (await db.kinds.order.get(uuid))?.attributes;
      const isStored = order?.[by] === till && !(time && (order[at] ?? time) < time);
      const awaitsItsDay = !changes[by] && (order?.[on] ?? day) > addDays(dayOf(new Date(), timeZone), 1);
      const id = receiptIdOf(type, uuid);
      // A till's word settles only a real duplicate. Otherwise, a till could make any missing money disappear.
      const isHandedBack = rejection.handedBack === id && order?.[by] !== undefined && !isStored;
      const isDiscarded = rejection.isDiscarded === true;
      receipts.push({ id, day, time, hasArrived: isStored && !awaitsItsDay, isHandedBack, isDiscarded });
    }
  return { transaction, till, subject: shorten(subject), reason: shorten(reason), rejectedOn, receipts };
};

const parseOptional = <Output>(schema: v.GenericSchema<string, Output>, value: unknown): Output | undefined => {
  const { success, output } = v.safeParse(schema, value);
  return success ? output : undefined;
};
