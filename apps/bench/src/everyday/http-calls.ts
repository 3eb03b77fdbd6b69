import {
  AREA,
  BULK_SIZE,
  type Calls,
  customerUuid,
  PAGE_SIZE,
  queueOf,
  type Tickets,
  ticketAt,
} from "./helpdesk-data.js";

interface Listed {
  readonly entries: readonly unknown[];
  readonly next?: string;
}

/** Returns the calls of the HTTP API. They include the JSON on both ends, but no socket. */
export const httpCalls = (handle: (request: Request) => Promise<Response> | Response, tickets: Tickets): Calls => {
  const send = async (method: string, path: string, body?: unknown): Promise<unknown> => {
    const content = body === undefined ? {} : { headers: JSON_TYPE, body: JSON.stringify(body) };
    const response = await handle(new Request(`http://localhost/v1/${path}`, { method, ...content }));
    if (!response.ok) throw new Error(`${method} ${path} failed: ${await response.text()}`);
    return response.status === 204 || response.json();
  };
  const read = (route: string, parameters: Record<string, string>): Promise<unknown> =>
    send("GET", `${route}?${new URLSearchParams({ kind: "ticket", ...parameters })}`);
  const list = (parameters: Record<string, string>) => read("entries", parameters) as Promise<Listed>;
  const countListed = async (parameters: Record<string, string>) => (await list(parameters)).entries.length;
  const transact = (...operations: readonly unknown[]) => send("POST", "transactions", { operations });
  const another = () => ({ attributes: { kind: "ticket", ...tickets.another() } });
  const cursors = new Map<string, string | undefined>();
  return {
    get: (number) => send("GET", `entries/${tickets.uuid(number)}`),
    lookup: (number) => countListed({ filter: `area eq "${AREA}" and reference eq "T-${tickets.scattered(number)}"` }),
    page: async (number) => {
      const [queue, limit] = [queueOf(number), `${PAGE_SIZE}`];
      const cursor = cursors.get(queue);
      const page = await list({ filter: `queue eq "${queue}"`, sort: "dueAt", limit, ...(cursor && { cursor }) });
      cursors.set(queue, page.next);
      return page.entries.length;
    },
    children: (number) => countListed({ filter: `customer eq "${customerUuid(number)}"` }),
    count: (number) => read("totals", { filter: `queue eq "${queueOf(number)}"` }),
    sum: () => read("totals", { of: "minutes", by: "status" }),
    search: (number) => countListed({ search: `case${tickets.scattered(number)}x`, limit: "10" }),
    create: () => send("POST", "entries", another()),
    modify: (number) =>
      send("POST", `entries/${tickets.uuid(number)}/modify`, {
        attributes: { status: "waiting", labels: { add: ["seen"] } },
      }),
    save: (number) => {
      const attributes = { ...ticketAt(tickets.scattered(number)), minutes: number };
      return transact({ op: "save", kind: "ticket", by: "reference", attributes });
    },
    transact: (number) =>
      transact(
        { op: "create", attributes: { kind: "reply", ticket: tickets.uuid(number), text: "We are looking into it." } },
        { op: "modify", uuid: tickets.uuid(number), attributes: { replies: { increment: 1 } } },
      ),
    bulk: () => transact(...Array.from({ length: BULK_SIZE }, () => ({ op: "create", ...another() }))),
    delete: (number) => send("DELETE", `entries/${tickets.uuid(number)}`),
  };
};

const JSON_TYPE = { "content-type": "application/json" };
