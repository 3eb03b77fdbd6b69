import type { Json } from "@concordat/json/portable";
import type { ChangeId, Transaction, Uuid } from "@concordat/replica";
import type { FieldName } from "@concordat/replica/internal";
import type { EntryAttribute } from "@concordat/replica/portable";
import { readReceipts, writeReceipt } from "@concordat/replica/sync";
import type { FieldChange } from "./field-changes.js";
import { hashedUuid } from "./hashed-uuid.js";

/* Receipts that record a fact about one write to one field. Only their existence matters. */

type Fact =
  /** The write changed nothing, and `allows` has accepted it only as the undoing of one value. */
  | readonly ["limited"]
  /** That value. */
  | readonly ["undoes", value: string]
  /** A resend with this value was skipped because of the write. */
  | readonly ["hides", value: string];

export const nameOfField = ({ attribute, key = "", uuid }: FieldName): string => JSON.stringify([uuid, attribute, key]);

export const fieldReceiptOf = ({ server, ts }: ChangeId, field: FieldName, ...fact: Fact): Uuid =>
  hashedUuid("field", server, ts, nameOfField(field), ...fact);

export const hasFieldReceipt = async (transaction: Transaction, uuid: Uuid): Promise<boolean> =>
  (await readReceipts(transaction, uuid)).length > 0;

/** Writes the receipts that do not exist yet. Call it after the transaction's other writes. */
export const writeFieldReceipts = async (transaction: Transaction, uuids: Iterable<Uuid>): Promise<void> => {
  for (const uuid of uuids) if (!(await hasFieldReceipt(transaction, uuid))) await writeReceipt(transaction, uuid, 0);
};

/** Returns the value that a client had seen in a field, and the value that it writes, as comparable strings. */
export const valuesOf = (
  { change, key }: Omit<FieldChange, "now">,
  attribute: EntryAttribute,
): { readonly seen: string; readonly written: string } => {
  if (change.merge === "set") return { seen: String(change.add.length === 0), written: String(change.add.length > 0) };
  const textOf = (json: Json | undefined): string => {
    const isDefault = change.merge === "register" && json === attribute.default;
    return isDefault ? "" : (JSON.stringify(json) ?? "");
  };
  return change.merge === "register"
    ? { seen: textOf(change.seen), written: textOf(change.value) }
    : { seen: textOf(change.seen[key]), written: textOf(change.set[key]) };
};
