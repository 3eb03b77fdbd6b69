import type { Uuid } from "@concordat/replica";
import { type BulkCall, type CafeEntry, type Call, type Fixture, type Fixtures, PRICE, type Values } from "./cafe.js";

/*
 * The things that the staff of a café do, each with its meaning and with the earlier actions that it builds on. Nothing
 * here is derived from the client's own rule for dependencies.
 *
 * The actions stay clear of the five limits in `outbox-limits.test.ts`. Refunds and voids by status have conditions
 * where two tablets can meet, sales increment, and tables count only upwards. Nobody repeats a listed payment or
 * booking without a condition, or changes the amounts of a sale whose differences are listed.
 */

export interface Plan {
  readonly name: string;
  /** What the action is about, such as one order or one guest. */
  readonly subject: string;
  /** The effect that the user intends. */
  readonly calls: readonly Call[];
  /** The calls that the application makes, if their effect depends on what is visible. The default is `calls`. */
  readonly code?: readonly (Call | BulkCall)[];
  /** The values that the action replaces. It must not replace any others. */
  readonly saw?: Call | undefined;
  /** Selects the bases among the tablet's earlier actions that are queued or applied. */
  readonly basesAmong: (earlier: readonly Action[]) => readonly Action[];
  /** The attribute to which the action assigns a number. */
  readonly assigns?: string;
  readonly isUpload?: boolean;
  /** Whether the action keeps its meaning if another tab writes while its callback waits. */
  readonly toleratesOtherTabs?: boolean;
  /** Whether the user discards the action after a rejection, because a retry would have another meaning. */
  readonly isNeverRetried?: boolean;
}

export interface Action extends Plan {
  readonly id: string;
  fate: "queued" | "applied" | "listed" | "discarded" | "replaced";
  /** An amendment adds its calls. */
  calls: readonly Call[];
  /** How many of `calls` a node has committed. */
  callsCommitted: number;
  saw?: Call | undefined;
  bases: readonly Action[];
  /** The actions of the same kind as its bases that another tab has queued or retried while the callback was waiting. */
  unseenBases: readonly Action[];
  /** The actions that an amendment may have joined with this one. They share its fate. */
  readonly partners: Set<Action>;
  /** Whether a base was rejected while the action's callback was waiting. Another tab may have retried that base. */
  hasLostBase: boolean;
  /** Whether the action has been listed with `mayHaveBeenApplied`. */
  wasInDoubt: boolean;
  /** Whether a request with the action has met a network fault. */
  hasMetFault: boolean;
  /** The methods and options that have handled the action, by their names in `ordinary/api-list.ts`. */
  readonly uses: Set<string>;
  /** Whether the server has rejected the action since it was last queued. */
  wasRefused: boolean;
  /** Whether a later assignment has replaced the number, so that only the action's mark is left. */
  isTrimmed: boolean;
  /** The action's place in the order of a retry. An action takes its place when it is queued. */
  place: number;
  timesQueued: number;
  timesListed: number;
}

/** What a user knows when starting an action. */
export interface Situation {
  readonly id: string;
  /** A random number for the action's own choices. */
  readonly pick: number;
  readonly fixtures: Fixtures;
  readonly history: readonly Action[];
  isCounter(name: string): boolean;
  read(entry: Target): Promise<Values | undefined>;
  query(kind: string, where: Values): Promise<readonly CafeEntry[]>;
  newUuid(): Uuid;
}

type Target = Pick<Call, "kind" | "uuid">;

export type Planner = (situation: Situation) => Promise<Plan | undefined>;

export const createAction = (id: string, plan: Plan): Action => ({
  ...plan,
  id,
  fate: "queued",
  callsCommitted: 0,
  bases: [],
  unseenBases: [],
  partners: new Set(),
  hasLostBase: false,
  wasInDoubt: false,
  hasMetFault: false,
  uses: new Set(),
  wasRefused: false,
  isTrimmed: false,
  place: 0,
  timesQueued: 0,
  timesListed: 0,
});

/** Returns whether the application makes an action in a callback of its own. */
export const hasCallback = ({ assigns, isUpload }: Plan): boolean => !isUpload && assigns !== "crates";

export const describeAction = ({ id, name }: Action): string => `${name} ${id}`;

export const isVisible = ({ fate }: Action): boolean => fate === "queued" || fate === "applied";

/** Returns the IDs of the actions that a write contains. An edit and a photo have no mark, but write their IDs. */
export const actionIdsIn = ({ marks, note, photo }: Values): string[] =>
  [...Object.keys(Object(marks).set ?? {}), note, Object(photo).name].filter((id) => typeof id === "string");

export const call = (op: Call["op"], { kind, uuid }: Target, values: Values = {}): Call => ({ op, kind, uuid, values });

export const mark = ({ id }: Situation, target: Target, values: Values = {}): Call =>
  call("modify", target, { ...values, marks: { set: { [id]: true } } });

export const create = ({ id, newUuid }: Pick<Situation, "id" | "newUuid">, kind: string, values: Values = {}): Call =>
  call("create", { kind, uuid: newUuid() }, { area: "north", ...values, marks: { [id]: true } });

export const none = (): Action[] => [];

export const all =
  (subject: string, ...names: string[]) =>
  (earlier: readonly Action[]): Action[] =>
    earlier.filter((one) => one.subject === subject && names.includes(one.name));

const latest =
  (subject: string) =>
  (earlier: readonly Action[]): Action[] =>
    earlier.filter((one) => one.subject === subject && !one.isTrimmed).slice(-1);

export const isListed = ({ history }: Situation, subject: string): boolean =>
  history.some((one) => one.subject === subject && one.fate === "listed");

const payOrReverse =
  (fixture: "order" | "sharedOrder"): Planner =>
  async (now) => {
    const { card, [fixture]: order } = now.fixtures;
    const status = (await now.read(order))?.status;
    const conditions = fixture === "sharedOrder" ? [call("expect", order, { status })] : [];
    if (conditions.length === 0 && isListed(now, fixture)) return undefined;
    const [name, next, increment] = status === "open" ? ["pay", "paid", -PRICE] : ["reverse", "open", PRICE];
    const calls = [...conditions, call("modify", order, { status: next }), mark(now, card, { cents: { increment } })];
    return { name, subject: fixture, calls, basesAmong: latest(fixture) };
  };

const printReceipt: Planner = async (now) => {
  const { card, sharedOrder } = now.fixtures;
  const calls = [call("expect", sharedOrder, { status: (await now.read(sharedOrder))?.status }), mark(now, card)];
  return { name: "print", subject: "receipt", calls, basesAmong: latest("sharedOrder") };
};

const bookOrCancel: Planner = async (now) => {
  const [{ table }, subject] = [now.fixtures, `guest ${now.pick % 2}`];
  if (isListed(now, subject)) return undefined;
  const isBooked = Object(await now.read(table)).guests.includes(subject);
  const values = { guests: { [isBooked ? "remove" : "add"]: [subject] }, seats: { increment: isBooked ? 1 : -1 } };
  return {
    name: isBooked ? "cancel" : "book",
    subject,
    calls: [mark(now, table, values)],
    basesAmong: latest(subject),
  };
};

/** Each visit overwrites the status that the previous visit has written, but does not depend on that visit. */
const serveTable: Planner = async (now) => {
  const { table } = now.fixtures;
  const status = (await now.read(table))?.status === "free" ? "taken" : "free";
  return {
    name: "serve",
    subject: "table",
    calls: [mark(now, table, { status, visits: { increment: 1 } })],
    basesAmong: none,
  };
};

const editNote: Planner = async ({ fixtures, id }) => ({
  name: "edit",
  subject: "note",
  calls: [call("modify", fixtures.table, { note: id })],
  basesAmong: latest("note"),
});

export const sell: Planner = async (now) => {
  const cents = 1 + (now.pick % 50);
  const sale = create(now, "sale", { cents });
  const calls = [sale, call("modify", now.fixtures.till, { cents: { increment: cents } })];
  return { name: "sell", subject: sale.uuid, calls, basesAmong: none };
};

/** Returns the entry that the last visible action with this name has created, if that entry is still visible. */
export const lastCreated = async (now: Situation, name: string): Promise<Call | undefined> => {
  const entry = now.history.findLast((one) => one.name === name && isVisible(one))?.calls[0];
  return entry && (await now.read(entry)) && entry;
};

export const addLine: Planner = async (now) => {
  const sale = await lastCreated(now, "sell");
  if (!sale || isListed(now, sale.uuid)) return sell(now);
  const calls = [
    create(now, "line", { cents: 5, sale: sale.uuid }),
    call("modify", now.fixtures.till, { cents: { increment: 5 } }),
  ];
  return { name: "add line", subject: sale.uuid, calls, basesAmong: all(sale.uuid, "sell") };
};

export const sumCents = (entries: readonly CafeEntry[]): number =>
  entries.reduce((sum, { attributes }) => sum + Number(attributes.cents), 0);

const planVoid = async (now: Situation, sale: Call): Promise<Plan> => {
  const increment = -Number((await now.read(sale))?.cents) - sumCents(await now.query("line", { sale: sale.uuid }));
  const calls = [mark(now, now.fixtures.till, { cents: { increment } }), call("delete", sale)];
  return { name: "void", subject: sale.uuid, calls, basesAmong: all(sale.uuid, "sell", "add line", "tip") };
};

const voidSale: Planner = async (now) => {
  const sale = await lastCreated(now, "sell");
  return sale && !isListed(now, sale.uuid) ? planVoid(now, sale) : sell(now);
};

const voidSharedSale: Planner = async (now) =>
  (await now.read(now.fixtures.sharedSale)) ? planVoid(now, now.fixtures.sharedSale) : sell(now);

/** Every third number is a typo above 100. No number is typed twice. */
const assign =
  (name: string): Planner =>
  async (now) => ({
    name: "assign",
    subject: name,
    assigns: name,
    calls: [mark(now, now.fixtures.product, { [name]: (now.pick % 3 === 0 ? 500 : 41) + Number(now.id) })],
    basesAmong: (earlier) => (now.isCounter(name) ? latest(name)(earlier) : []),
  });

/** Stores the default that the page shows, so that a later release cannot change the value. */
const pinTax: Planner = async (now) => {
  if (now.history.some(({ subject }) => subject === "tax")) return assign("shelf")(now);
  const { product } = now.fixtures;
  const calls = [mark(now, product, { tax: (await now.read(product))?.tax })];
  return { name: "pin", subject: "tax", calls, basesAmong: none };
};

/** The condition makes a new report wait for the photo of the shift's first report, without depending on it. */
const startReport: Planner = async (now) => {
  const report = create(now, "report");
  const calls = [report, call("expect", now.fixtures.shift, { status: "open" })];
  return { name: "start", subject: report.uuid, calls, basesAmong: none };
};

const chooseReport = async (now: Situation): Promise<Target> =>
  (now.pick % 3 === 0 && (await lastCreated(now, "start"))) || now.fixtures.report;

const takePhoto: Planner = async (now) => {
  const report = await chooseReport(now);
  if (all(report.uuid, "photo")(now.history).some(({ fate }) => fate !== "discarded")) return startReport(now);
  const calls = [call("modify", report, { photo: now.id })];
  return { name: "photo", subject: report.uuid, calls, isUpload: true, basesAmong: all(report.uuid, "start") };
};

const signOrCiteReport: Planner = async (now) => {
  const report = await chooseReport(now);
  const citation = [call("expect", report, { area: "north" }), mark(now, now.fixtures.till)];
  const [name, calls] = now.pick % 2 === 0 ? ["sign", [mark(now, report)]] : ["cite", citation];
  return { name, subject: report.uuid, calls, basesAmong: all(report.uuid, "start", "photo") };
};

const reviewShift: Planner = async (now) => ({
  name: "review",
  subject: "shift",
  calls: [mark(now, now.fixtures.shift)],
  basesAmong: all(now.fixtures.report.uuid, "photo"),
});

export interface Theme {
  readonly needs: readonly Fixture[];
  readonly planners: readonly Planner[];
}

/** A history concentrates on one or two themes, so that its actions often meet. Crates are entered in a form. */
export const THEMES = {
  payments: { needs: ["card", "order"], planners: [payOrReverse("order")] },
  conditions: { needs: ["card", "sharedOrder"], planners: [payOrReverse("sharedOrder"), printReceipt] },
  tables: { needs: ["table"], planners: [bookOrCancel, bookOrCancel, serveTable, editNote] },
  sales: { needs: ["till"], planners: [sell, addLine, addLine, voidSale, voidSale] },
  voids: { needs: ["till", "sharedSale"], planners: [voidSharedSale] },
  stock: { needs: ["product"], planners: [assign("stock"), assign("shelf"), pinTax] },
  forms: { needs: ["product"], planners: [assign("crates")] },
  photos: {
    needs: ["till", "shift", "folder", "report"],
    planners: [takePhoto, takePhoto, signOrCiteReport, reviewShift],
  },
} as const satisfies Record<string, Theme>;

export type ThemeName = keyof typeof THEMES;
