import { changesIn, contextOver, RESTORED, restoresIn } from "./merge.js";
import { hexOf, jsonValue } from "./message-pack.js";
import { isWrong } from "./wrong.js";

/* Local writes: spec/protocol.md, sections 8.2 and 8.5. */

const REMOVAL_STAMP = "x.concordat/removed";

/**
 * Returns `entry` after one operation with the change ID `own`. The test vectors in `writes.json` describe the
 * operations.
 */
export const applyOperation = (entry, operation, own) => {
  const { type, attribute } = operation;
  if (type === "deletion") return { ...entry, deletion: overwrite(changesIn(entry), null, own) };
  if (type === "restore") return restore(entry, own);
  const states = new Map(entry.attributes.get(attribute));
  states.set(type, WRITE[type](states.get(type), operation, own));
  const attributes = new Map(entry.attributes).set(attribute, states);
  if (operation.value === null || operation.present === false) {
    const removal = overwrite(attributes.get(REMOVAL_STAMP)?.get("register"), null, own);
    attributes.set(REMOVAL_STAMP, new Map().set("register", removal).set(REMOVAL_STAMP, removal));
  }
  return { ...entry, attributes };
};

const restore = ({ deletion, attributes, ...entry }, own) => {
  const seen = [...deletion, ...restoresIn(attributes)];
  const note = new Map().set("register", overwrite(seen, null, own)).set(RESTORED, overwrite(seen, true, own));
  return { ...entry, deletion: undefined, attributes: new Map(attributes).set(RESTORED, note) };
};

const WRITE = {
  register: (versions, { value }, own) => overwrite(versions, value, own),
  map: (keys, { key, value }, own) => new Map(keys).set(key, overwrite(keys?.get(key), value, own)),
  set: (elements, { element, present }, own) => new Map(elements).set(hexOf(jsonValue(element)), { ...own, present }),
  counter: (totals, { amount }, { server, ts }) => {
    const before = isWrong("increment-as-total") ? undefined : totals?.get(server);
    const increments = (before?.increments ?? 0) + Math.max(amount, 0);
    const decrements = (before?.decrements ?? 0) + Math.max(-amount, 0);
    return new Map(totals).set(server, { ts, increments, decrements });
  },
};

/** Returns a register whose only version replaces `versions`. A value of `null` is a removal. */
const overwrite = (versions, value, own) => {
  const context = isWrong("no-context") ? new Map() : contextOver(versions ?? [], own.server);
  return [{ ...own, value: value === null ? undefined : hexOf(jsonValue(value)), context }];
};
