import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import * as storage from "@concordat/storage";
import * as fc from "fast-check";
import { expect, test } from "vitest";

// Mixes application versions, daemons and manual schema changes, and checks that the schema converges.

const rule: fc.Arbitrary<replica.KindAttribute | undefined> = fc.constantFrom(
  undefined,
  { type: "string" },
  { type: "string", required: true },
  { type: "string", unique: true },
  { type: "string", default: "open" },
  { type: "integer" },
  { type: "string", merge: "set", index: true },
);
const version = fc.record({ state: rule, total: rule, paid: rule });
const step = fc.record({
  at: fc.nat(2),
  act: fc.constantFrom("restart", "restart", "upgrade", "back", "write", "write", "meet", "meet", "person"),
  other: fc.nat(4),
});

class Node {
  replica!: replica.Replica;
  version = 0;
  constructor(
    readonly name: string,
    private readonly options: (version: number) => Omit<replica.ReplicaOptions, "storage">,
    private readonly store = storage.memoryStorage(),
  ) {}
  async open(to = this.version): Promise<void> {
    this.version = to;
    await this.replica?.close();
    this.replica = await replica.openReplica({ ...this.options(to), storage: this.store });
  }
  get rules(): string {
    const all = replica
      .domainRules(this.replica)
      .stated.map(({ rules, ...one }) => JSON.stringify([one, Object.entries(rules).sort()]));
    return all.sort().join("\n");
  }
}

const meet = async (consumer: Node, supplier: Node): Promise<void> => {
  const connect = async () => {
    const [here, there] = protocol.channelPair({ partners: [`repl://${supplier.name}`, `repl://${consumer.name}`] });
    void supplier.replica.accept(there);
    return here;
  };
  if (consumer.replica.domainUuid === supplier.replica.domainUuid) {
    await outcomeOf(consumer.replica.pullFrom(await connect(), { connect }));
    return;
  }
  const origin = `repl://${supplier.name}`;
  consumer.replica.setPartners([{ origin, type: "pull", automaticRefresh: false, connect }]);
  expect(await consumer.replica.refresh({ from: origin })).toMatchObject({ kind: "refreshed" });
  consumer.replica.setPartners([]);
};

interface Things {
  create(attributes: object): Promise<unknown>;
  count(): Promise<number>;
  modifyAll(where: object, changes: object): Promise<unknown>;
}
const things = ({ replica: one }: Node): Things =>
  (one as unknown as { readonly kinds: { readonly thing: Things } }).kinds.thing;

test("a restart never changes the schema, all nodes converge on one schema, and every version can read every entry", async () => {
  await fc.assert(
    fc.property(
      fc.array(version, { minLength: 3, maxLength: 3 }),
      fc.array(step, { minLength: 8, maxLength: 25 }),
      async (versions, steps) => {
        const kindsOf = (at: number): replica.Kinds => {
          const own = Object.entries(versions[at] ?? {}).filter(([, rules]) => rules !== undefined);
          return { thing: { note: { type: "string" }, ...(Object.fromEntries(own) as replica.Kinds[string]) } };
        };
        const programs = ["p", "q", "r"].map((name) => new Node(name, (at) => ({ kinds: kindsOf(at) })));
        const daemons = ["d", "e"].map((name) => new Node(name, () => ({ rules: "domain" })));
        const nodes = [...programs, ...daemons];
        for (const node of nodes) await node.open();
        const [first, ...others] = nodes as [Node, ...Node[]];
        let created = 0;
        const write = async (program: Node): Promise<void> => {
          created += 1;
          const needed = Object.entries(versions[program.version] ?? {}).filter(([, rules]) => rules?.required);
          const values = Object.fromEntries(needed.map(([name]) => [name, "x"]));
          await things(program).create({ note: `n${created}`, ...values });
        };
        await write(first);
        for (const node of others) await meet(node, first);
        for (const { at, act, other } of steps) {
          const program = programs[at] as Node;
          const met = nodes[other] as Node;
          const before = program.rules;
          if (act === "restart") {
            await program.open();
            // A restart may only add rules that nobody had declared before.
            for (const line of before.split("\n")) expect(program.rules).toContain(line);
          } else if (act === "upgrade" || act === "back") {
            // A default can change only once the entries store it.
            for (const [name, rules] of Object.entries(versions[program.version] ?? {}))
              if (rules?.default) await things(program).modifyAll({ [name]: rules.default }, { [name]: rules.default });
            await program.open(Math.max(0, Math.min(2, program.version + (act === "back" ? -1 : 1))));
            const [hub] = daemons as [Node, ...Node[]];
            await meet(hub, program);
            for (const one of programs) await meet(one, hub);
          } else if (act === "person")
            await replica
              .domainRules((daemons[at % 2] as Node).replica)
              .state({ kind: "thing", attribute: "paid", rules: { index: other % 2 === 0 || undefined } });
          else if (act === "meet" && met !== program) await meet(program, met);
          else if (act === "write") await write(program);
        }
        for (let round = 0; round < 2; round += 1)
          for (const consumer of nodes)
            for (const supplier of nodes) if (consumer !== supplier) await meet(consumer, supplier);
        for (const node of nodes) {
          expect(node.rules).toBe(first.rules);
          expect(await things(node).count()).toBe(created);
          expect((await node.replica.verify()).problems).toEqual([]);
        }
        for (const node of nodes) await node.replica.close();
      },
    ),
    { numRuns: 12 },
  );
});
