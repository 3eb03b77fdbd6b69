import { expect, test } from "vitest";
import { type Decision, decideTransaction, type Past, type TransactionFacts } from "./decide-transaction.js";

const SALE: TransactionFacts = {
  receipt: "unknown",
  isProbe: false,
  isMalformed: false,
  isRetry: false,
  isConfirmed: false,
  isOwed: false,
  mayWait: false,
  hasFormerReceipt: false,
  isRolledBack: false,
  hasGap: false,
};

const apply = (past: Past, isEmpty = false): Decision => ({ kind: "apply", past, isEmpty });
const SKIP: Decision = { kind: "skip" };
const FORK: Decision = { kind: "fork" };
const MALFORMED: Decision = { kind: "malformed" };
const ROLLED_BACK: Decision = { kind: "rolled-back" };
const RESEND = { isRetry: true, isConfirmed: true };

test.for<[string, Partial<TransactionFacts>, Decision]>([
  ["an ordinary sale", {}, apply("new")],
  ["an ordinary sale in a request that may wait", { mayWait: true }, apply("new")],
  ["a retry after a lost response", { isRetry: true, receipt: "applied" }, SKIP],
  ["a retry after a lost request", { isRetry: true }, apply("unanswered")],
  ["a probe", { isProbe: true, isRetry: true }, SKIP],
  ["a number that a clone of the client has used", { receipt: "forked" }, SKIP],

  ["a partly replicated transaction", { receipt: "arriving", mayWait: true }, SKIP],
  ["a partly replicated transaction after the wait", { receipt: "arriving" }, apply("accepted")],
  ["a probe for a partly replicated transaction", { receipt: "arriving", isProbe: true }, SKIP],

  ["a malformed transaction", { isMalformed: true }, MALFORMED],
  ["a malformed transaction that this node has", { isMalformed: true, receipt: "applied" }, SKIP],
  ["a malformed transaction that another node has", { isMalformed: true, receipt: "arriving" }, SKIP],

  ["a transaction that a cleared store has sent", { hasFormerReceipt: true }, apply("new", true)],
  ["the same, if it is malformed", { hasFormerReceipt: true, isMalformed: true }, apply("new", true)],
  [
    "the same, if it is rolled back",
    { ...RESEND, hasFormerReceipt: true, isRolledBack: true },
    apply("accepted", true),
  ],

  ["a resend after a restore", RESEND, apply("accepted")],
  ["a resend that a partner has returned", { ...RESEND, receipt: "applied" }, SKIP],
  ["a requested resend that the client presents as new", { isOwed: true }, apply("unanswered")],
  ["a resend after a rollback", { ...RESEND, isRolledBack: true }, ROLLED_BACK],
  ["a malformed resend after a rollback", { ...RESEND, isRolledBack: true, isMalformed: true }, MALFORMED],

  ["new work during a gap", { hasGap: true }, FORK],
  ["malformed new work during a gap", { hasGap: true, isMalformed: true }, MALFORMED],
  ["a retry during a gap", { hasGap: true, isRetry: true }, apply("unanswered")],
  ["a requested resend during a gap", { hasGap: true, isOwed: true }, apply("unanswered")],
  ["a resend during a gap", { ...RESEND, hasGap: true }, apply("accepted")],
  ["a partly replicated transaction during a gap", { hasGap: true, receipt: "arriving" }, apply("accepted")],
])("%s", ([, facts, decision]) => {
  expect(decideTransaction({ ...SALE, ...facts })).toEqual(decision);
});
