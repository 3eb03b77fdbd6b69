import type { Question } from "../model/query-model.js";
import type { Rows } from "../model/row.js";
import { randomQuestion } from "../steps/random-question.js";
import { queryOptionsOf, totalsOptionsOf } from "../world/conversions.js";
import type { AllKindCalls, Page, Totals } from "../world/kind-calls.js";
import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import { eventually } from "../world/test-clock.js";
import { checkPage, checkTotals } from "./query-check.js";

interface Subscription {
  readonly question: Question;
  page: Page;
  totals: readonly Totals[];
}

/** The subscriptions of each opened replica or client. They end when it closes. */
const subscriptions = new WeakMap<AllKindCalls, Subscription>();

/**
 * Checks the latest results of the party's live query and live totals. The first check after the party has been opened
 * starts them.
 */
export const checkLiveQueries = async (run: RunContext, party: Party, rows: Rows): Promise<void> => {
  const subscription = subscriptions.get(party.kinds) ?? subscribe(run, party);
  const { question } = subscription;
  await eventually(() => {
    const subject = `${party.name} ${JSON.stringify(question)}`;
    checkPage(subscription.page, rows, question, question.pageSize, "a live query is stale", subject);
    checkTotals(subscription.totals, rows, question, "live totals are stale", party.name);
  });
};

const subscribe = (run: RunContext, party: Party): Subscription => {
  const { kinds } = party;
  const question = randomQuestion(run);
  const subscription: Subscription = { question, page: { entries: [] }, totals: [] };
  const calls = kinds[question.kind];
  const followPage = async (): Promise<void> => {
    for await (const page of calls.live({ ...queryOptionsOf(question), limit: question.pageSize }))
      subscription.page = page;
  };
  const followTotals = async (): Promise<void> => {
    for await (const totals of calls.liveTotals(totalsOptionsOf(question))) subscription.totals = totals;
  };
  Promise.all([followPage(), followTotals()]).catch((error) => party.disk.hasCrashed || run.errors.push(error));
  subscriptions.set(kinds, subscription);
  return subscription;
};
