import type { Uuid } from "@concordat/concordat";

/** What the writers of one order were told. The ledger never asks the bridge. */
export interface Order {
  readonly uuid: Uuid;
  /** The site writes to "north", the devices to "web", and the hubs to "office". */
  readonly area: "north" | "web" | "office";
  readonly lineCount: number;
  readonly isOld: boolean;
  /** The last note. Each edit of a note or a remark writes a higher number than all earlier edits. */
  note: number;
  cancellations: number;
  undeletions: number;
  /** The earlier values that a revert or an undeletion has made current again, as in "note 3". */
  readonly revived: Set<string>;
  /** Set if the bridge's node had all lines when it first copied the order. */
  wasWhole?: boolean;
  /** Set if a restore may have lost the only copy of a write, so that the order may need a decision. */
  mayBeLost?: boolean;
}

interface Row extends Readonly<Record<"note" | "remark", number>> {
  readonly uuid: Uuid;
  readonly order_uuid?: Uuid;
  /** Payments and tags are only ever added. */
  readonly paid: number | null;
  readonly tags: readonly number[] | null;
}

export interface AuditRow {
  readonly xid: string;
  readonly name: "orders" | "lines";
  readonly operation: "INSERT" | "UPDATE" | "DELETE";
  readonly old: Row | null;
  readonly new: Row | null;
}

/** Returns the breaches of the bridge's promise among all writes that a database has committed. */
export const judgeAudit = (orders: ReadonlyMap<Uuid, Order>, audit: readonly AuditRow[]): string[] => {
  const writesByOrder = new Map<Uuid, AuditRow[]>([...orders.keys()].map((uuid) => [uuid, []]));
  for (const write of audit) {
    const { order_uuid, uuid } = (write.old ?? write.new) as Row;
    writesByOrder.get(order_uuid ?? uuid)?.push(write);
  }
  return [...orders.values()].flatMap((order) =>
    [...judgeOrder(order, writesByOrder.get(order.uuid) ?? [])].map(
      (breach) => `${breach}: ${order.area} ${order.uuid}`,
    ),
  );
};

function* judgeOrder(order: Order, writes: readonly AuditRow[]): Generator<string> {
  const select = (name: AuditRow["name"], operation: AuditRow["operation"]): AuditRow[] =>
    writes.filter((write) => write.name === name && write.operation === operation);
  const [insertions, deletions] = [select("orders", "INSERT"), select("orders", "DELETE")];
  if (deletions.length > order.cancellations) yield order.isOld ? "expired order deleted" : "live order deleted";
  if (insertions.length > 1 + order.undeletions) yield "inserted again";
  for (const { new: after, old: before } of select("orders", "UPDATE"))
    for (const name of ["note", "remark"] as const)
      if (after && before && after[name] < before[name] && !order.revived.has(`${name} ${after[name]}`))
        yield `${name} went back from ${before[name]} to ${after[name]}`;
  for (const { new: after, old: before } of select("orders", "UPDATE")) {
    if (Number(after?.paid) < Number(before?.paid)) yield `paid went back from ${before?.paid} to ${after?.paid}`;
    for (const tag of before?.tags ?? []) if (!after?.tags?.includes(tag)) yield `lost the tag ${tag}`;
  }
  if (select("lines", "DELETE").some((line) => deletions.every(({ xid }) => xid !== line.xid)))
    yield "lines deleted without their order";
  const firstLines = select("lines", "INSERT").filter(({ xid }) => xid === insertions[0]?.xid);
  if (order.wasWhole && insertions.length > 0 && firstLines.length !== order.lineCount) yield "committed in parts";
}
