/**
 * Planted faults in the route's subscriptions, which the whole-application test must detect. Run them with
 * `npm run campaign mutants -- subscriptions`.
 */

const ROUTE = "packages/sync/src";

const faults = [
  {
    name: "a subscription grants the right to read",
    file: `${ROUTE}/exchange.ts`,
    find: "rights.readableKindsIn(area)",
    replace: '["product", "customer", "order", "line", "photo"]',
  },
  {
    name: "a grant on demand sends all of its entries",
    file: `${ROUTE}/request/user-rights.ts`,
    find: "!onDemand && !rules",
    replace: "!rules",
  },
  {
    name: "a subscribed entry arrives without its descendants",
    file: `${ROUTE}/parts/subscriptions/subscription-cache.ts`,
    find: "searches.add(family, location.kind, uuid);",
    replace: "void 0;",
  },
  {
    name: "a change to a subscribed entry does not wake a long poll",
    file: `${ROUTE}/parts/subscriptions/selection.ts`,
    find: "if (this.uses(family)) this.changed.notify();",
    replace: "",
  },
];

export const mutants = faults.map((fault) => ({
  ...fault,
  promise: "a device holds exactly the entries of its rights, window and subscriptions",
  suite: "apps/whole-application/src/subscriptions.test.ts",
  test: "tablets hold exactly their subscribed entries",
}));
