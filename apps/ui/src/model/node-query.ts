import { NODE_ROLES, type NodeRole, type NodeRow, needsAttention, ROLE_LABELS } from "./node-rows.js";
import type { Tone } from "./tone.js";

export const NODE_STATES = ["online", "offline", "attention"] as const;
export type NodeStateFilter = (typeof NODE_STATES)[number];

/** The search text, filters and sort order of the node table. */
export interface NodeQuery {
  readonly search?: string | undefined;
  readonly role?: NodeRole | undefined;
  readonly state?: NodeStateFilter | undefined;
  /** The label of the column to sort by. A leading minus sign sorts in descending order. */
  readonly sort?: string | undefined;
  /** The page number, starting at 1. */
  readonly page?: number | undefined;
}

export const parseNodeQuery = (text: string): NodeQuery => {
  const parameters = new URLSearchParams(text);
  return {
    search: parameters.get("search") ?? undefined,
    role: NODE_ROLES.find((role) => role === parameters.get("role")),
    state: NODE_STATES.find((state) => state === parameters.get("state")),
    sort: parameters.get("sort") ?? undefined,
    page: Number.parseInt(parameters.get("page") ?? "", 10) || undefined,
  };
};

export const nodeQueryText = ({ search, role, state, sort, page = 1 }: NodeQuery): string => {
  const given = Object.entries({ search, role, state, sort, page: page > 1 ? `${page}` : undefined });
  const parameters = new URLSearchParams(given.flatMap(([name, value]) => (value ? [[name, value]] : [])));
  return parameters.size === 0 ? "" : `?${parameters}`;
};

export const hasState = (row: NodeRow, state: NodeStateFilter): boolean =>
  state === "attention" ? needsAttention(row) : row.isOnline === (state === "online");

/** Returns the rows that match the query, in the query's sort order. By default, full nodes come before sites. */
export const selectNodes = (
  rows: readonly NodeRow[],
  { search = "", role, state, sort = "" }: NodeQuery,
): NodeRow[] => {
  const words = search.toLowerCase().match(/\S+/g) ?? [];
  const order = ORDERS.get(sort.replace(/^-/, "")) ?? usualOrder;
  const sign = sort.startsWith("-") ? -1 : 1;
  return rows
    .filter((row) => (role === undefined || row.role === role) && (state === undefined || hasState(row, state)))
    .filter((row) => words.length === 0 || matches(row, words))
    .sort((one, other) => sign * order(one, other) || byName(one, other));
};

const matches = ({ name, role, state, version, areas, member }: NodeRow, words: readonly string[]): boolean => {
  const text = [name, member?.id, ROLE_LABELS[role], state, version, ...(areas?.reads ?? [])].join("\n").toLowerCase();
  return words.every((word) => text.includes(word));
};

type Order = (one: NodeRow, other: NodeRow) => number;

/** Compares the numbers in names by value, so that `shop-9` comes before `shop-10`. */
const { compare } = new Intl.Collator("en", { numeric: true });

const byText =
  (textOf: (row: NodeRow) => string): Order =>
  (one, other) =>
    compare(textOf(one), textOf(other));

const byNumber =
  (numberOf: (row: NodeRow) => number): Order =>
  (one, other) =>
    numberOf(one) - numberOf(other);

const byName = byText(({ label }) => label);

const usualOrder = byNumber(({ isSelf, role }) => (isSelf ? 0 : role === "site" ? 2 : 1));

const WORST_FIRST: readonly Tone[] = ["trouble", "warning", "neutral", "under-way", "well"];
const byTone = byNumber(({ tone }) => WORST_FIRST.indexOf(tone));
const byLastSeen = byNumber(({ lastSeenAt }) => (lastSeenAt === undefined ? 0 : Date.parse(lastSeenAt)));

const ORDERS = new Map<string, Order>([
  ["Name", byName],
  ["Role", byNumber(({ role }) => NODE_ROLES.indexOf(role))],
  ["Status", (one, other) => byTone(one, other) || byLastSeen(one, other)],
  ["Lag", byNumber(({ lagMs }) => lagMs ?? -1)],
  ["Version", byText(({ version }) => version ?? "")],
  ["Areas", byText(({ areas }) => areas?.reads.join() ?? "")],
]);
