// A page written for release b2a832b. A test compiles it against that release and against this version.
import { type Client, defineKinds, type KindEntry, subscribeDraft } from "@concordat/concordat/client";

const kinds = defineKinds({ order: { area: { type: "string" }, status: { type: "string", required: true } } });

type Order = KindEntry<typeof kinds, typeof kinds.order>;

export const followStatus = (db: Client<typeof kinds>, order: Order, show: (status: string) => void): (() => void) =>
  subscribeDraft(db, "order", order, (draft) => show(draft.values.status));

export const pay = async (db: Client<typeof kinds>, { uuid }: Order): Promise<void> => {
  await db.transact(async (tx) => {
    await tx.kinds.order.expect(uuid, { status: "open" });
    await tx.kinds.order.modify(uuid, { status: "paid" });
  });
};
