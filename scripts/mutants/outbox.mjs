/**
 * The mutants of the client's outbox, in the format of `promises.mjs`. Each removes or widens one clause of the rule
 * for dependencies, or one of the rules for retries and corrections. The outbox's model test must detect them all.
 * `history` is the first generated history that detects a mutant. The test starts there, and continues if it has to.
 */

const OUTBOX = "packages/client/src/outbox";
const RULE = `${OUTBOX}/dependencies.ts`;
const UPLOAD_RULE = { file: `${OUTBOX}/upload-order.ts`, find: "(isCondition ? family : reach).has(uuid)" };

const faults = [
  {
    name: "using a rejected entry is no dependency",
    history: 44,
    file: RULE,
    find: "...lookUp(this.#byCreatedEntry, used),",
    replace: "",
  },
  {
    name: "expecting a rejected value is no dependency",
    history: 27,
    file: RULE,
    find: "...lookUp(this.#byAttribute, expected),",
    replace: "",
  },
  {
    name: "assigning a counter is no dependency",
    history: 18,
    file: RULE,
    find: "...lookUp(this.#byAttribute, assigned),",
    replace: "",
  },
  {
    name: "a further edit is no dependency",
    history: 13,
    file: RULE,
    find: "isFurtherEdit || movesBack ?",
    replace: "movesBack ?",
  },
  {
    name: "a reversal is no dependency",
    history: 3,
    file: RULE,
    find: "isFurtherEdit || movesBack ?",
    replace: "isFurtherEdit ?",
  },
  {
    name: "a set element cannot be reversed",
    history: 54,
    file: RULE,
    find: "return [...written, ...change.remove].map(",
    replace: 'return (change.merge === "set" ? [] : [...written, ...change.remove]).map(',
  },
  {
    name: "a deletion is no reversal",
    history: 90,
    file: RULE,
    find: "lookUp(this.#byUsedEntry, deleted)",
    replace: "[]",
  },
  {
    name: "every overwrite is a dependency",
    history: 15,
    file: RULE,
    find: "isFurtherEdit || movesBack ?",
    replace: "true ?",
  },
  {
    name: "an increment is a dependency",
    history: 1,
    file: RULE,
    find: "attributesOf(writes, isAssignment)",
    replace: 'attributesOf(writes, ({ merge }) => merge === "counter")',
  },
  {
    name: "a dependent does not take along its own dependents",
    history: 3,
    file: RULE,
    find: "if (isTaken) rejected.add(one);",
    replace: "if (isRejected(one)) rejected.add(one);",
  },
  {
    name: "a dependent in doubt stays queued",
    history: 32,
    file: RULE,
    find: "rejected.basesOf(one).length > 0",
    replace: "(!mayHaveBeenApplied(one) && rejected.basesOf(one).length > 0)",
  },
  {
    name: "a dependent forms an item of its own",
    history: 13,
    file: RULE,
    find: "...earlier.basesOf(one), ",
    replace: "",
  },
  {
    name: "changing a file's entry is no dependency",
    history: 73,
    ...UPLOAD_RULE,
    replace: "isCondition ? family.has(uuid) : reach.has(uuid) && !family.has(uuid)",
  },
  {
    name: "expecting a file's entry is no dependency",
    history: 69,
    ...UPLOAD_RULE,
    replace: "!isCondition && reach.has(uuid)",
  },
  {
    name: "changing an entry that a file's entry refers to is no dependency",
    history: 8,
    ...UPLOAD_RULE,
    replace: "family.has(uuid)",
  },
  {
    name: "expecting an entry that a file's entry refers to is a dependency",
    history: 40,
    ...UPLOAD_RULE,
    replace: "reach.has(uuid)",
  },
  {
    name: "a file has no ancestors",
    history: 8,
    file: UPLOAD_RULE.file,
    find: "if (rules.belongs) family.add(target);",
    replace: "",
  },
  {
    name: "dependents are not reported",
    history: 0,
    file: `${OUTBOX}/transitions.ts`,
    find: "const withdrawn = isReported ?",
    replace: "const withdrawn = false ?",
  },
  {
    name: "a rejection during a callback is ignored",
    history: 8,
    file: `${OUTBOX}/late-rejections.ts`,
    find: "if (outbox.rejections === view.rejections) return;",
    replace: "return;",
  },
  {
    name: "a retry splits a transaction that counts",
    history: 11,
    file: `${OUTBOX}/retry.ts`,
    find: "if (pinned.size === pinnedBefore) return { slots, moves };",
    replace: "return { slots, moves };",
  },
  {
    name: "a correction leaves the rejected assignment listed",
    history: 29,
    file: `${OUTBOX}/corrections.ts`,
    find: "if (edit === undefined) return [];",
    replace: "return [];",
  },
  {
    name: "a form builds on a rejected number",
    history: 23,
    file: "packages/client/src/form/entry-form.ts",
    find: "isSeenVoid: true",
    replace: "isSeenVoid: false",
  },
];

export const mutants = faults.map(({ history, ...fault }) => ({
  promise: "outbox",
  suite: "packages/sync/src/scenario/outbox-model.property.test.ts",
  test: "a rejected write never corrupts the writes after it",
  env: { FC_PATH: String(history) },
  ...fault,
}));
