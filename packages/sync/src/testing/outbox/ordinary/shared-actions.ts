import {
  type Action,
  addLine,
  all,
  call,
  create,
  isListed,
  lastCreated,
  mark,
  none,
  type Planner,
  type Situation,
  sell,
  sumCents,
  THEMES,
  type Theme,
} from "../actions.js";
import type { CafeEntry, Call } from "../cafe.js";

/*
 * The actions in which tablets, tabs and the office meet on the same entries. Their meaning depends on what the user has
 * read, so they go wrong if a transaction's writes claim to have seen anything else.
 */

type Author = Pick<Situation, "fixtures" | "id" | "newUuid">;

const moveCups = (now: Author, cups: number): Call[] => [
  create(now, "move", { cups }),
  call("modify", now.fixtures.pantry, { cups: { increment: cups } }),
];

const addToBill = (now: Author, cents: number): Call[] => [
  create(now, "line", { cents, sale: now.fixtures.bill.uuid }),
  call("modify", now.fixtures.till, { cents: { increment: cents } }),
];

/** Selects the actions that have created one of the entries, unless an amendment has deleted that entry. */
const creatorsOf =
  (entries: readonly CafeEntry[]) =>
  (earlier: readonly Action[]): Action[] =>
    earlier.filter(({ calls }) =>
      entries.some(({ uuid }) => {
        const own = calls.filter((one) => one.uuid === uuid);
        return own[0]?.op === "create" && own.at(-1)?.op !== "delete";
      }),
    );

/** The amounts repeat, so that a node cannot tell two transactions apart by their increments. */
const pour: Planner = async (now) => ({
  name: "pour",
  subject: "pantry",
  calls: moveCups(now, -1 - (now.pick % 2)),
  basesAmong: none,
  toleratesOtherTabs: true,
});

/** A stocktake assigns the counted number, and records the difference from the number that the user has seen. */
const countCups: Planner = async (now) => {
  const { pantry } = now.fixtures;
  const seen = Number((await now.read(pantry))?.cups);
  const counted = now.pick % 6 === seen ? seen + 1 : now.pick % 6;
  const calls = moveCups(now, counted - seen);
  const code = [...calls.slice(0, 1), call("modify", pantry, { cups: counted })];
  const basesAmong = all("pantry", "pour", "count");
  return { name: "count", subject: "pantry", calls, code, basesAmong, toleratesOtherTabs: true };
};

const auditMoves: Planner = async (now) => {
  const where = { cups: -2 };
  const moves = await now.query("move", where);
  const signature = mark(now, now.fixtures.pantry);
  return {
    name: "audit",
    subject: "pantry",
    calls: [signature, ...moves.map(({ uuid }) => mark(now, { kind: "move", uuid }))],
    code: [signature, { op: "modifyAll", kind: "move", where, values: signature.values }],
    basesAmong: creatorsOf(moves),
    toleratesOtherTabs: true,
  };
};

const writeOnBoard: Planner = async (now) => {
  const { board } = now.fixtures;
  const seen = { text: (await now.read(board))?.text };
  const edit = { ...call("modify", board, { text: `Notice ${now.id}` }), ...(now.pick % 2 === 0 && { seen }) };
  return {
    name: "write",
    subject: "board",
    calls: [edit, mark(now, board)],
    saw: call("expect", board, seen),
    basesAmong: none,
    toleratesOtherTabs: true,
  };
};

const order: Planner = async (now) => ({
  name: "order",
  subject: "bill",
  calls: addToBill(now, 1 + (now.pick % 3)),
  basesAmong: none,
  toleratesOtherTabs: true,
});

/** Refunds and deletes the lines of the bill that the user has seen. */
const clearBill: Planner = async (now) => {
  const where = { sale: now.fixtures.bill.uuid };
  const lines = await now.query("line", where);
  if (lines.length === 0) return order(now);
  const refund = mark(now, now.fixtures.till, { cents: { increment: -sumCents(lines) } });
  return {
    name: "clear",
    subject: "bill",
    calls: [refund, ...lines.map(({ uuid }) => call("delete", { kind: "line", uuid }))],
    code: [refund, { op: "deleteAll", kind: "line", where, values: {} }],
    basesAmong: creatorsOf(lines),
    toleratesOtherTabs: true,
    // The refund has no condition, so a retry would also delete what somebody has changed since.
    isNeverRetried: true,
  };
};

const tip: Planner = async (now) => {
  const sale = await lastCreated(now, "sell");
  if (!sale || isListed(now, sale.uuid)) return sell(now);
  const calls = [
    create(now, "tip", { cents: 2, receipt: sale.uuid }),
    call("modify", now.fixtures.till, { cents: { increment: 2 } }),
  ];
  return { name: "tip", subject: sale.uuid, calls, basesAmong: all(sale.uuid, "sell") };
};

export interface OrdinaryTheme extends Theme {
  /** Returns the calls of a transaction that the office makes directly on a node. */
  readonly office?: (now: Author) => readonly Call[];
}

const deliverCups = (now: Author): Call[] => moveCups(now, 3);

/** The themes of tablets that stay with one node. */
export const HOME_THEMES = {
  ...THEMES,
  sales: { needs: ["till"], planners: [...THEMES.sales.planners, addLine, tip, tip] },
  pantry: { needs: ["pantry"], planners: [pour, pour, pour, countCups, auditMoves], office: deliverCups },
  bill: { needs: ["till", "bill"], planners: [order, order, clearBill], office: (now) => addToBill(now, 4) },
  board: {
    needs: ["board"],
    planners: [writeOnBoard],
    office: ({ fixtures, id }) => [call("modify", fixtures.board, { text: `Notice ${id}` })],
  },
} as const satisfies Record<string, OrdinaryTheme>;

/**
 * The themes of tablets that roam. A condition or a check of a deletion holds on one node only, so these actions only
 * create entries and change counters. Their history then has a single right result.
 */
export const ROAMING_THEMES = {
  sales: { needs: ["till"], planners: [sell, addLine, tip] },
  pantry: { needs: ["pantry"], planners: [pour, pour, pour, countCups], office: deliverCups },
} as const satisfies Record<string, OrdinaryTheme>;
