import { answerQuery, answerTotals, matchingRows, type Question, sortValuesOf } from "../model/query-model.js";
import { checkRows, type Rows } from "../model/row.js";
import { checkEqual } from "../model/violation.js";
import { queryOptionsOf, rowOf, totalsOptionsOf, totalsRowOf, whereOf } from "../world/conversions.js";
import type { AllKindCalls, Page, Totals, Values } from "../world/kind-calls.js";

/** Stops a pagination that never ends. */
const PAGES_MAX = 100;

const uuidsIn = (pages: readonly Page[]): string[] => pages.flatMap(({ entries }) => entries.map(({ uuid }) => uuid));

/** Compares a query, its pages in both directions, its count and its totals with the model's answers. */
export const checkQuestion = async (
  kinds: AllKindCalls,
  rows: Rows,
  question: Question,
  who: string,
): Promise<void> => {
  const { filter, kind, pageSize: limit } = question;
  const options = queryOptionsOf(question);
  const subject = (): string => `${who} ${JSON.stringify(question)}`;
  const ask = (more: Values): Promise<Page> => kinds[kind].query({ ...options, ...more });

  const whole = await ask({});
  checkPage(whole, rows, question, Number.POSITIVE_INFINITY, "a query is wrong", subject());

  const first = await ask({ limit, total: true });
  const forwards = [first];
  let last = first;
  while (last.next && forwards.length < PAGES_MAX) {
    last = await ask({ limit, after: last.next });
    forwards.push(last);
  }
  checkEqual([first.total, uuidsIn(forwards)], [whole.entries.length, uuidsIn([whole])], "pages are wrong", subject);
  const backwards = [last];
  while (backwards[0]?.previous && backwards.length < PAGES_MAX)
    backwards.unshift(await ask({ limit, before: backwards[0].previous }));
  checkEqual(uuidsIn(backwards), uuidsIn([whole]), "pages are wrong backwards", subject);

  checkEqual(
    await kinds[kind].count(whereOf(filter)),
    matchingRows(rows, kind, filter).length,
    "a count is wrong",
    subject,
  );
  checkTotals(await kinds[kind].totals(totalsOptionsOf(question)), rows, question, "totals are wrong", who);
};

/** Checks the first `limit` results of a query. Entries with equal sort keys may come in any order. */
export const checkPage = (
  page: Page,
  rows: Rows,
  question: Question,
  limit: number,
  rule: string,
  subject: string,
): void => {
  const found = page.entries.map((entry) => rowOf(entry, question.kind));
  const expected = answerQuery(rows, question);
  const keysOf = (some: Rows) => some.map((row) => sortValuesOf(question, row));
  checkEqual(keysOf(found), keysOf(expected.slice(0, limit)), rule, () => subject);
  const returned = expected.filter((row) => found.some(({ uuid }) => uuid === row.uuid));
  checkRows(found, returned, rule, subject);
};

export const checkTotals = (
  totals: readonly Totals[],
  rows: Rows,
  question: Question,
  rule: string,
  who: string,
): void => {
  const sorted = (all: readonly unknown[]): string[] => all.map((one) => JSON.stringify(one)).sort();
  const found = totals.map((one) => totalsRowOf(question, one));
  checkEqual(sorted(found), sorted(answerTotals(rows, question)), rule, () => `${who} ${JSON.stringify(question)}`);
};
