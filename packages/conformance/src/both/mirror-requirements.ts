import valueVectors from "@concordat/protocol/vectors/values.json" with { type: "json" };
import { sha1 } from "@noble/hashes/legacy.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import { derivedUuid } from "../derived-uuid.js";
import {
  type ChangeText,
  type DescribedRecord,
  type Part,
  recordOf,
  serverOf,
  timeOf,
  type VersionText,
} from "../described-record.js";
import { RESTORED } from "../merged-record.js";
import { rowAt } from "../message.js";
import { Encoded, encoded, type Item } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import type { Stream } from "../stream.js";
import type { Trial } from "../trial.js";
import { NotTested, violation } from "../violation.js";
import { Creations, Mirror } from "./mirror.js";

const stream = requirementsOf("both", "7.3 The stream");

/** Returns the ID of a server's change in the given batch. The batches are numbered from 0. */
type Writer = (batch: number) => ChangeText;

interface Writers {
  readonly a: Writer;
  /** Writes just after `a` in each batch. */
  readonly b: Writer;
  /** A server whose changes arrive late. They are all older than `a(1)`. */
  readonly late: Writer;
  /** A server that no version vector covers. */
  readonly uncovered: Writer;
}

type PartialRecord = Partial<DescribedRecord>;

/** The partial records of one entry, one for each batch. By default, the entry is live and was created by `a(0)`. */
type History = readonly PartialRecord[];

const BATCHES_MAX = 4;
const FRAME_BYTES = 64 * 1024;

/** The valid test vectors, and two different values that are numerically equal. */
const VALUES: readonly Item[] = [
  ...valueVectors.vectors.filter(({ valid }) => valid).map(({ hex }) => new Encoded(hexToBytes(hex))),
  1e18,
  10n ** 18n,
];

/** Keys whose order by UTF-8 bytes differs from their order by length, by number and by UTF-16 code units. */
const KEYS = ["10", "9", "aa", "b", "\uff21", "\u{1f600}"];

/** Requirements that check the effect of incremental pulls after changes to existing entries. */
export const mirrorRequirements: readonly Requirement[] = [
  mirrors("mirror.registers", "supplies overwritten and concurrent values in incremental pulls", ({ a, b, late }) => [
    [
      register(a(0), "first"),
      register(a(1), "second"),
      register(late(2), "loser"),
      register(b(3), "last", a(1), late(2)),
    ],
    [{}, register(b(1), "added")],
  ]),
  mirrors("mirror.sets", "supplies changed set elements in incremental pulls", ({ a, b, late }) => [
    [element(a(0), "x"), element(b(1), "y"), element(late(2), "z"), element(b(3), "x")],
  ]),
  mirrors("mirror.maps", "supplies changed map keys in incremental pulls", ({ a, b, late }) => [
    [key("x", a(0), 1), key("y", b(1), 2), key("y", late(2), 3), key("x", b(3), 4, a(0))],
  ]),
  mirrors("mirror.counters", "supplies changed counter totals in incremental pulls", ({ a, late }) => [
    [total(a(0), 5, 0), total(a(1), 7, 0), total(late(2), 0, 3), total(a(3), 8, 1)],
  ]),
  mirrors("mirror.clients", "supplies the changed totals of clients in incremental pulls", ({ a, b, late }) => [
    [clientTotal(a(0), "x", 1, -1), clientTotal(b(1), "y", 1, 2), clientTotal(late(2), "x", 3, -4), total(a(3), 1, 0)],
  ]),
  mirrors("mirror.custom-types", "supplies unknown and mixed merge types in incremental pulls", ({ a, b, late }) => [
    [custom(a(0), 1), custom(b(1), 2, a(0)), custom(late(2), 3)],
    [register(a(0), 1), total(b(1), 2, 0), element(late(2), "x"), custom(a(3), 4)],
  ]),
  mirrors("mirror.removals", "supplies removed values, elements and keys in incremental pulls", ({ a, b, late }) => [
    [register(a(0), 1), register(b(1), null, a(0)), register(late(2), 2), register(b(3), 3, a(0), late(2))],
    [element(a(0), "x"), element(b(1), "x", false), element(late(2), "x"), element(a(3), "x")],
    [key("x", a(0), 1), key("x", a(1), null), key("x", b(2), 2, a(1))],
    [custom(a(0), 1), custom(b(1), null, a(0))],
    [{}, element(b(1), "x", false), element(late(2), "x")],
  ]),
  mirrors("mirror.traces", "supplies the traces and markers of purged removals in incremental pulls", ({ a, b }) => [
    [element(a(0), "x"), traced(b(1), 7), traced(a(2), 200), traced(b(3), 7)],
  ]),
  stream("mirror.withholds", "withholds a late set element only if that element matches a trace", async (trial) => {
    await findStart(trial);
    const [writers, uuid] = [createWriters(trial), trial.runner.madeUuid()];
    const { a, b, late } = writers;
    const other = KEYS.find((name) => traceOf(uuid, name) !== traceOf(uuid, "late")) as string;
    const history = [element(a(0), "x"), traced(b(1), traceOf(uuid, "late")), element(late(2), other)];
    for (const [batch, part] of [...history, element(late(3), "late")].entries())
      await supplyBatch(trial, writers, batch, [completeRecord(uuid, writers, part)]);
    const stored = [...(await trial.refreshed()).records.values()].find((record) => record.uuid === uuid);
    const elements = (stored?.attributes.mirrored?.set ?? []) as readonly Part[];
    const [kept, withheld] = [other, "late"].map((name) =>
      elements.find((one) => one.element === bytesToHex(encoded(name))),
    );
    if (!kept?.present || kept.change !== late(2)) violation("a late element that matches no trace was changed");
    if (withheld?.present && withheld.change === late(3))
      throw new NotTested("the peer leaves the withholding of late elements to its partners");
    if (!withheld || withheld.present || !serverOf(withheld.change).endsWith("1a7e1a7e1a7e"))
      violation("a late element was not removed under a server UUID that ends in 1a7e1a7e1a7e");
    else if (timeOf(withheld.change) <= timeOf(b(1))) violation("the removal of a late element is not after its trace");
  }),
  mirrors(
    "mirror.deletions",
    "supplies deletions, and later changes to tombstones, in incremental pulls",
    ({ a, b, late }) => [
      [register(a(0), 1), deletion(a(1)), deletion(late(2), a(0))],
      [register(a(0), 1), deletion(b(1), a(0)), register(late(2), 2, a(0)), deletion(b(3), a(0), late(2))],
      [deletion(b(0), a(0))],
      [register(a(0), 1), deletion(a(1)), restore(b(2), a(1)), deletion(late(3), a(0))],
    ],
  ),
  stream("mirror.restores", "supplies the whole entry to a consumer that has not seen its restore", async (trial) => {
    const { rows, end } = await findStart(trial);
    const [writers, mirror] = [createWriters(trial), new Mirror(trial, rows, end)];
    const { a, b } = writers;
    const records = completeHistory(trial, writers, [register(a(0), 1), deletion(a(1)), restore(b(2), a(1))]);
    let last: Stream | undefined;
    for (const [batch, record] of records.entries()) {
      await supplyBatch(trial, writers, batch, [record]);
      last = await mirror.pull();
    }
    new Creations()
      .merge(last?.records.values() ?? [])
      .expectToContain(new Creations().merge(records), "a consumer that had purged the entry would lack a part of it");
  }),
  mirrors("mirror.creations", "supplies both creations of a UUID in incremental pulls", ({ a, b, late }) => [
    [{ created: b(0) }, { created: late(1) }, { created: b(0), ...register(b(2), 1) }],
    [{}, deletion(a(1)), { created: b(2) }, { created: b(2), ...register(b(3), 1) }],
  ]),
  mirrors("mirror.values", "supplies every type of value byte for byte, and map keys in canonical order", ({ a }) => [
    [attribute({ set: VALUES.map((value) => ({ change: a(0), present: true, element: bytesToHex(encoded(value)) })) })],
    [attribute({ map: Object.fromEntries(KEYS.map((name) => [name, versions(a(0), 1e18)])) })],
  ]),
  mirrors("mirror.uncovered", "supplies changes that its own version vector does not cover", ({ a, uncovered }) => [
    [register(a(0), 1), register(uncovered(1), 2, a(0))],
  ]),
  stream(
    "cursor.chunks",
    "supplies all remaining changes to a consumer that resumes from a chunk's cursor",
    async (trial) => {
      const { rows, end } = await findStart(trial);
      const writers = createWriters(trial);
      const large = register(writers.a(0), new Uint8Array(FRAME_BYTES / 2));
      const records = Array.from({ length: 3 }, () => completeRecord(trial.runner.madeUuid(), writers, large));
      await supplyBatch(trial, writers, 0, records);
      const expected = new Creations().merge(records);
      for (const [index, start] of [end, undefined].entries()) {
        const { chunks } = await new Mirror(trial, rows, start).pull({ replyFrameBytesMax: FRAME_BYTES });
        const isOurs = ({ created }: DescribedRecord): boolean => created === writers.a(0);
        const first = chunks.find((chunk) => chunk.records.some(isOurs));
        const received = first?.records.find(isOurs);
        if (!first || !received) throw new NotTested("the peer did not supply the entries that it had pulled");
        // A resumed scan has to return to an entry that it had already passed.
        const update = [completeRecord(received.uuid, writers, total(writers.a(index + 1), index + 1, 0))];
        await supplyBatch(trial, writers, index + 1, update);
        const resumed = new Mirror(trial, rows, first.cursor);
        resumed.creations.merge(first.records);
        await resumed.pull();
        resumed.creations.expectToContain(
          expected.merge(update),
          "a consumer that resumed after a chunk lost a change",
        );
      }
    },
  ),
];

/**
 * Defines a requirement that supplies histories in batches, and compares a refresh and two mirrors after each batch.
 */
function mirrors(id: string, sentence: string, describe: (writers: Writers) => readonly History[]): Requirement {
  return stream(id, sentence, async (trial) => {
    const { rows, end } = await findStart(trial);
    const consumers = [new Mirror(trial, rows, undefined), new Mirror(trial, rows, end)];
    const writers = createWriters(trial);
    const histories = describe(writers).map((history) => completeHistory(trial, writers, history));
    const expected = new Creations();
    for (let batch = 0; histories.some(({ length }) => batch < length); batch += 1) {
      const records = histories.flatMap((history) => history[batch] ?? []);
      await supplyBatch(trial, writers, batch, records);
      expected.merge(records);
      const refresh = await trial.refreshed();
      if (trial.writers.some((server) => (refresh.rows.get(server)?.purged ?? 0) >= timeOf(writers.a(0))))
        throw new NotTested("the peer purged changes during the test");
      const when = `after batch ${batch + 1}`;
      new Creations()
        .merge(refresh.records.values())
        .expectToContain(expected, `${when}, a refresh differs from the supplied changes`);
      for (const mirror of consumers) {
        await mirror.pull();
        mirror.creations.expectToContain(expected, `${when}, ${mirror.description} differs from a refresh`);
      }
    }
  });
}

/** Returns the stream at whose end the mirrors start. A new peer first has to complete its own refresh. */
const findStart = async (trial: Trial): Promise<Stream> => {
  const { consumer } = trial;
  if (!consumer.hasSupplied) await consumer.answerNothing(await consumer.incrementalRequest());
  return trial.refreshedAgain();
};

const createWriters = ({ runner, writers: [a, b, late, uncovered] }: Trial): Writers => {
  const stepMicros = BATCHES_MAX + 2;
  const start = runner.nextMicros(BATCHES_MAX * stepMicros);
  return {
    a: (batch) => `${a}@${start + batch * stepMicros}`,
    b: (batch) => `${b}@${start + (batch + 1) * stepMicros - 1}`,
    late: (batch) => `${late}@${start + batch + 1}`,
    uncovered: (batch) => `${uncovered}@${start + batch * stepMicros}`,
  };
};

const completeHistory = ({ runner }: Trial, writers: Writers, history: History): DescribedRecord[] => {
  const uuid = runner.madeUuid();
  const records = history.map((part) => completeRecord(uuid, writers, part));
  const earliest = Math.min(...records.map(({ created }) => timeOf(created)));
  for (const { created } of records) if (timeOf(created) > earliest) runner.made.add(derivedUuid(uuid, created));
  return records;
};

const completeRecord = (uuid: string, { a }: Writers, part: PartialRecord): DescribedRecord => ({
  uuid,
  created: a(0),
  conflictOf: null,
  deletion: null,
  attributes: {},
  ...part,
});

const supplyBatch = async (
  trial: Trial,
  { a, b, late }: Writers,
  batch: number,
  records: readonly DescribedRecord[],
): Promise<void> => {
  const { consumer, runner, writers: servers } = trial;
  const changes = [a(batch), b(batch), late(batch)];
  const claims = new Map(changes.map((change) => [serverOf(change), rowAt(timeOf(change), runner.randomBytes)]));
  await consumer.pulls({ servers, records: records.map((record) => recordOf(record, servers)), claims });
  trial.forget();
};

type Write = [change: ChangeText, value: Item, ...context: ChangeText[]];

const versions = (...[change, value, ...context]: Write): VersionText[] => [
  { change, value: value === null ? null : bytesToHex(encoded(value)), context },
];

const attribute = (states: DescribedRecord["attributes"][string]): PartialRecord => ({
  attributes: { mirrored: states },
});

const register = (...write: Write): PartialRecord => attribute({ register: versions(...write) });

const custom = (...write: Write): PartialRecord => attribute({ "conformance.example/custom": versions(...write) });

const key = (name: string, ...write: Write): PartialRecord => attribute({ map: { [name]: versions(...write) } });

const element = (change: ChangeText, value: Item, present = true): PartialRecord =>
  attribute({ set: [{ change, present, element: bytesToHex(encoded(value)) }] });

const TRACES = "x.concordat/traces";

const traceOf = (uuid: string, value: Item): number =>
  sha1(concatBytes(hexToBytes(uuid.replaceAll("-", "")), utf8ToBytes("mirrored\0"), encoded(value)))[0] as number;

/** Returns what a purge leaves of a set element whose trace is `byte`. */
const traced = (change: ChangeText, byte: number): PartialRecord => ({
  attributes: {
    ...element(change, TRACES, false).attributes,
    [TRACES]: { set: [{ change, present: false, element: bytesToHex(encoded(byte)) }] },
  },
});

const total = (change: ChangeText, ...totals: [increments: number, decrements: number]): PartialRecord =>
  attribute({ counter: [{ change, totals }] });

const clientTotal = (change: ChangeText, name: string, step: number, amount: number): PartialRecord =>
  attribute({ counter: [{ change, client: { name, step, total: amount } }] });

const deletion = (change: ChangeText, ...context: ChangeText[]): PartialRecord => ({
  deletion: versions(change, null, ...context),
});

const restore = (change: ChangeText, ...context: ChangeText[]): PartialRecord => ({
  attributes: {
    [RESTORED]: { register: versions(change, null, ...context), [RESTORED]: versions(change, true, ...context) },
  },
});
