/** The mutants of the rules by which the streams of several sites share a commit. */

const promise = "shared commits";
const RULES = "packages/replica/src/replication/consumer/shared-commit.ts";
const QUEUE = "packages/replica/src/replication/consumer/waiting-streams.ts";
const STREAM = "packages/replica/src/replication/consumer/applied-stream.ts";

const drawn = {
  promise,
  suite: "packages/replica/src/scenario/shared-commits.property.test.ts",
  test: "a shared commit gives the result of applying its streams one after another",
  env: { CONCORDAT_PROPERTY_RUNS: "500" },
};

const example = (test) => ({ promise, suite: "packages/replica/src/scenario/shared-commits.test.ts", test });

export const mutants = [
  {
    ...drawn,
    name: "a draft is adopted although it has read an entry that an earlier stream writes",
    file: RULES,
    find: "draft.loaded.some((uuid) => this.#written.has(uuid))",
    replace: "false",
  },
  {
    ...drawn,
    name: "a draft is adopted although an earlier stream writes a reference that it has searched for",
    file: RULES,
    find: "[...draft.searched].some((uuid) => this.#referenced.has(uuid))",
    replace: "false",
  },
  {
    ...drawn,
    name: "a draft is adopted although the hub has repaired its entries",
    file: RULES,
    find: "writesOnlyEntries && writesInPlace(site, draft, entries)",
    replace: "writesOnlyEntries",
  },
  {
    ...drawn,
    name: "a site that reads another stream's entry is not notified",
    file: RULES,
    find: ".every((one) => one === stream)",
    replace: ".every(() => true)",
  },
  {
    ...drawn,
    name: "a draft skips the hub's repairs",
    file: STREAM,
    find: "await this.#repair(draft);",
    replace: "",
  },
  {
    ...drawn,
    name: "a shared commit does not raise the clock",
    file: "packages/replica/src/batch/write-batch.ts",
    find: "this.builder.raiseClock(draft.builder.clockMicros);",
    replace: "",
  },
  {
    ...example("if it names a new writer in a causal context"),
    name: "a draft may charge a new writer to its site's quota",
    file: RULES,
    find: "isPlainWrite(draft, state) && !relaysChange(draft, site, state)",
    replace: "isPlainWrite(draft, state)",
  },
  {
    ...example("if its site has another stream in the commit"),
    name: "a draft ignores that its cursor is outdated",
    file: STREAM,
    find: "if (await this.#obstacleTo(group, draft.source)) return false;",
    replace: "",
  },
  {
    ...example("if the hub starts the grace period of a former area"),
    name: "a draft is adopted without its local notes",
    file: RULES,
    find: "draft.localNotes.size === 0 && ",
    replace: "",
  },
  {
    ...example("is excluded for ten minutes if it makes a shared commit fail"),
    name: "a site can make every shared commit fail",
    file: QUEUE,
    find: "if (this.#isExcluded(stream.site.tag))",
    replace: "if (false)",
  },
  {
    ...example("a failed commit fails every stream, and excludes no site"),
    name: "the streams of a failed commit count as applied",
    file: QUEUE,
    find: "if (hasFailed) return this.#applySeparately(members);",
    replace: "",
  },
];
