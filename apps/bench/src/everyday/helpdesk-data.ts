import type { KindTransaction, Uuid } from "@concordat/concordat";
import { sampleUuid } from "../sample/sample-entries.js";

const area = { type: "string", required: true, index: true, fixed: true } as const;

/** The schema of a help desk. It has defaults, dates, a set, a map, a counter, references and long strings. */
export const HELPDESK_KINDS = {
  customer: { area, name: { type: "string", required: true }, email: { type: "string", uniqueWith: ["area"] } },
  ticket: {
    area,
    reference: { type: "string", required: true, uniqueWith: ["area"] },
    subject: { type: "string", required: true },
    body: { type: "string" },
    customer: { reference: "customer", required: true },
    queue: { type: "string", required: true, index: true, indexWith: ["dueAt"] },
    status: { type: "string", default: "open", index: true },
    dueAt: { type: "date", ordered: true },
    minutes: { type: "integer", default: 0 },
    labels: { type: "string", merge: "set" },
    fields: { type: "string", merge: "map" },
    replies: { merge: "counter" },
  },
  reply: { ticket: { reference: "ticket", required: true, belongs: "cascade" }, text: { type: "string" } },
} as const;

export type HelpdeskKinds = KindTransaction<typeof HELPDESK_KINDS>["kinds"];

export const AREA = "support";
export const CUSTOMERS = 150;
export const PAGE_SIZE = 35;
export const BULK_SIZE = 50;

const TOPICS = ["invoice", "password", "delivery", "refund", "printer", "contract", "outage"];

export const customerUuid = (number: number): Uuid => sampleUuid(-1 - (number % CUSTOMERS));

export const customerAt = (at: number) => ({ area: AREA, name: `Customer ${at}`, email: `c${at}@example.org` });

export const queueOf = (number: number): string => `queue ${number % 3}`;

export const ticketAt = (at: number) => ({
  area: AREA,
  reference: `T-${at}`,
  subject: `A question about the ${TOPICS[at % TOPICS.length]}, case${at}x`,
  body: "Could you look into this before Friday? ".repeat(1 + (at % 9)),
  customer: customerUuid(at),
  queue: queueOf(at),
  ...(at % 4 === 0 && { status: "closed", minutes: at % 90 }),
  dueAt: new Date(Date.UTC(2027, 0, 1) + ((at * 7_919) % 100_000) * 60_000),
  labels: [`level ${at % 3}`, TOPICS[at % TOPICS.length] as string],
  fields: { channel: "email", language: at % 5 === 0 ? "de" : "en" },
});

/** The operations, with the numbers of calls in the cold and in the warm window. */
export const OPERATIONS = {
  get: ["Read by UUID", 100, 1_000],
  lookup: ["Look up by a unique value", 100, 1_000],
  page: [`Read a page of ${PAGE_SIZE}`, 50, 200],
  children: ["List the entries that refer to one entry", 50, 200],
  count: ["Count by an index", 20, 100],
  sum: ["Sum by group, with a scan", 4, 10],
  search: ["Search for a rare word", 10, 50],
  create: ["Create", 100, 200],
  modify: ["Modify an indexed value and a set", 100, 200],
  save: ["Upsert with `save`", 100, 200],
  transact: ["Add a child, and increment a counter", 100, 200],
  bulk: [`Create ${BULK_SIZE} in a transaction`, 4, 10],
  delete: ["Delete", 50, 100],
} as const;

export type OperationName = keyof typeof OPERATIONS;

/** The tickets that a database starts with. */
export class Tickets {
  readonly #uuids: readonly Uuid[];
  #next: number;

  constructor(readonly count: number) {
    this.#uuids = Array.from({ length: count }, (_, at) => sampleUuid(at));
    this.#next = count;
  }

  /** Returns the number of a ticket. Consecutive numbers give different, scattered tickets. */
  scattered(number: number): number {
    return (number * 7_919) % this.count;
  }

  uuid(number: number): Uuid {
    return this.#uuids[this.scattered(number)] as Uuid;
  }

  /** Returns the attributes of a ticket that does not exist yet. */
  another(): ReturnType<typeof ticketAt> {
    this.#next += 1;
    return ticketAt(this.#next);
  }
}

/** The calls of one interface. Each receives the numbers from 1 upwards, and returns a truthy value if it worked. */
export type Calls = Readonly<Record<OperationName, (number: number) => Promise<unknown>>>;
