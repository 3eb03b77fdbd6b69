import {
  AREA,
  BULK_SIZE,
  type Calls,
  customerUuid,
  type HelpdeskKinds,
  PAGE_SIZE,
  queueOf,
  type Tickets,
  ticketAt,
} from "./helpdesk-data.js";

/** The methods that a replica and a client share. */
export interface Helpdesk {
  readonly kinds: HelpdeskKinds;
  transact(callback: (transaction: { readonly kinds: HelpdeskKinds }) => Promise<unknown>): Promise<unknown>;
}

/** Returns the calls of a replica or a client. `afterWrite` is awaited after each write, and gives its result. */
export const kindCalls = (db: Helpdesk, tickets: Tickets, afterWrite: () => Promise<boolean> | boolean): Calls => {
  const { ticket } = db.kinds;
  const cursors = new Map<string, string | undefined>();
  return {
    get: (number) => ticket.get(tickets.uuid(number)),
    lookup: (number) => ticket.first({ where: { area: AREA, reference: `T-${tickets.scattered(number)}` } }),
    page: async (number) => {
      const queue = queueOf(number);
      const page = await ticket.query({
        where: { queue },
        orderBy: "dueAt",
        limit: PAGE_SIZE,
        after: cursors.get(queue),
      });
      cursors.set(queue, page.next);
      return page.entries.length;
    },
    children: async (number) => (await ticket.query({ where: { customer: customerUuid(number) } })).entries.length,
    count: (number) => ticket.count({ queue: queueOf(number) }),
    sum: () => ticket.sum("minutes", { by: "status" }),
    search: async (number) =>
      (await ticket.query({ search: `case${tickets.scattered(number)}x`, limit: 10 })).entries.length,
    create: () => ticket.create(tickets.another()).then(afterWrite),
    modify: (number) =>
      ticket.modify(tickets.uuid(number), { status: "waiting", labels: { add: ["seen"] } }).then(afterWrite),
    save: (number) =>
      ticket.save({ ...ticketAt(tickets.scattered(number)), minutes: number }, { by: "reference" }).then(afterWrite),
    transact: (number) =>
      db
        .transact(async ({ kinds }) => {
          await kinds.reply.create({ ticket: tickets.uuid(number), text: "We are looking into it." });
          await kinds.ticket.modify(tickets.uuid(number), { replies: { increment: 1 } });
        })
        .then(afterWrite),
    bulk: () =>
      db
        .transact(async ({ kinds }) => {
          for (let at = 0; at < BULK_SIZE; at += 1) await kinds.ticket.create(tickets.another());
        })
        .then(afterWrite),
    delete: (number) => ticket.delete(tickets.uuid(number)).then(afterWrite),
  };
};
