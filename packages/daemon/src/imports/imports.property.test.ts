import { attributesToJson, type Json, type JsonObject } from "@concordat/http-api/json";
import type { ImportedRows } from "@concordat/import/write";
import { allPlaces, changesOf, listImports, printsOfColumn, textOf } from "@concordat/import/write";
import { channelPair } from "@concordat/protocol";
import { openReplica, type Replica, type Schema, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it } from "vitest";
import { importRoutes } from "../admin/import-routes.js";

/*
 * A property test with random imports of JSON, CSV and edited exports, concurrent changes on two nodes, reused key
 * values, and undos in any order. After each step, both nodes must match a reference model that replays everything
 * except the undone imports.
 */
const SCHEMA: Schema = {
  tags: { merge: "set" },
  meta: { merge: "map" },
  hits: { merge: "counter" },
  number: { index: true },
  ref: { reference: true },
};
/** For every second seed, the same schema is declared as a kind instead. */
const KINDS = { kinds: { thing: { ...SCHEMA, town: {}, ref: { reference: "thing" } } }, unnamed: "thing" } as object;
const NUMBERS = ["1", "2", "3", "9"];

type Values = Map<string, Json>;
interface Row {
  readonly uuid: Uuid;
  readonly attributes: JsonObject;
  readonly isListed?: boolean;
  /** For an exported row, the values that the entry had at export time. */
  readonly was?: Values | undefined;
  readonly base?: string;
}
interface Event {
  run?: string;
  readonly op: "make" | "put" | "kill";
  readonly uuid: Uuid;
  readonly place?: string;
  readonly value?: Json | undefined;
  readonly by?: number;
  /** Whether a counter increment came from a row without a UUID. */
  readonly isListed?: boolean | undefined;
  /** The import that made a counter increment, even if `run` has been reassigned since. */
  readonly addedBy?: string;
}
interface Life {
  readonly uuid: Uuid;
  readonly maker: string | undefined;
  readonly at: number;
  readonly values: Values;
  readonly runs: Set<string | undefined>;
  isDead?: boolean;
}

class PlainModel {
  readonly events: Event[] = [];
  readonly undone = new Set<string | undefined>();
  /** The create events that stay in effect even though their import was undone. */
  readonly whole = new Set<number>();
  readonly said = new Map<Uuid, { run: string; names: JsonObject; values: Values }[]>();
  /** The places of the rows in `said` whose values were undone, with the number of events before the undo. */
  readonly #repeated: { values: Values; place: string; at: number }[] = [];

  #lives(skips: (run: string | undefined, life: Life) => boolean): Life[] {
    const [lives, all] = [new Map<Uuid, Life>(), [] as Life[]];
    for (const { run, op, uuid, place = "", value, by } of this.events) {
      if (op === "make") {
        const life = { uuid, maker: run, at: all.length, values: new Map(), runs: new Set<string | undefined>() };
        lives.set(uuid, life);
        all.push(life);
      }
      const life = lives.get(uuid) as Life;
      life.runs.add(run);
      if (op === "kill") life.isDead = true;
      if (op !== "put" || skips(run, life)) continue;
      const next = by === undefined ? value : Number(life.values.get(place) ?? 0) + by;
      if (next === undefined || (by !== undefined && next === 0)) life.values.delete(place);
      else life.values.set(place, next);
    }
    return all;
  }

  state(): Map<Uuid, Values> {
    const lives = this.#lives((run, { maker, at }) => this.undone.has(run) && !(run === maker && this.whole.has(at)));
    const isThere = ({ isDead, maker, at }: Life) => !isDead && (!this.undone.has(maker) || this.whole.has(at));
    return new Map(lives.filter(isThere).map(({ uuid, values }) => [uuid, values]));
  }

  undo(run: string): void {
    const now = this.state();
    this.undone.add(run);
    this.#handOver(run);
    this.#lowerLaterRows(run);
    const made = this.#lives((one) => this.undone.has(one)).filter(
      ({ at, maker, runs }) => this.undone.has(maker) && runs.has(run) && (run === maker || this.whole.has(at)),
    );
    const created = this.#lives((one, { maker }) => one !== maker);
    const standing = this.#lives((one, { maker }) => this.undone.has(one) && one !== maker);
    const hasLostValue = (at: number): boolean =>
      [...(created[at]?.values.keys() ?? [])].some((place) => place !== "hits" && !standing[at]?.values.has(place));
    for (const { at, values } of made)
      if (values.size > 0 || hasLostValue(at)) this.whole.add(at);
      else this.whole.delete(at);
    for (let size = -1; size !== this.whole.size;) {
      size = this.whole.size;
      for (const { at, uuid } of made) {
        const refers = ([from, values]: [Uuid, Values]) =>
          from !== uuid && values.get("ref") === uuid && now.get(from)?.get("ref") === uuid;
        if ([...this.state()].some(refers)) this.whole.add(at);
      }
    }
    for (const uuid of now.keys()) if (!this.state().has(uuid) && !this.#isDeleted(uuid)) this.said.delete(uuid);
    this.#noteRepeatedValues(run, now);
  }

  /** Records a list's undone values that later rows only repeated, so that importing those rows restores them. */
  #noteRepeatedValues(run: string, before: ReadonlyMap<Uuid, Values>): void {
    const after = this.state();
    for (const { uuid, place = "" } of this.events.filter((one) => one.run === run && one.op === "put")) {
      const [was, is] = [before, after].map((state) => textOf(state.get(uuid)?.get(place)));
      const rows = this.said.get(uuid) ?? [];
      const own = rows.findIndex((row) => row.run === run);
      for (const { values } of own < 0 ? [] : rows.slice(own + 1))
        if (was !== is && was === textOf(values.get(place)))
          this.#repeated.push({ values, place, at: this.events.length });
    }
  }

  /** Returns whether an undo has removed a value that the row `base` repeated, and nobody has written a value since. */
  #isRepeatUndone(uuid: Uuid, place: string, base: Values | undefined): boolean {
    const isWrite = (one: Event) => one.uuid === uuid && one.place === place && !this.undone.has(one.run);
    return this.#repeated.some(
      (one) => one.values === base && one.place === place && !this.events.slice(one.at).some(isWrite),
    );
  }

  /** Reassigns an import's counter increments to the next import that corrected the counter's value. */
  #handOver(run: string): void {
    for (const [at, one] of this.events.entries()) {
      const made = this.events.findLastIndex(({ uuid, op }) => uuid === one.uuid && op === "make");
      if (one.run !== run || !one.isListed || at < made || this.events[made]?.run === run) continue;
      const isHeir = (later: Event) => later.uuid === one.uuid && later.isListed && !this.undone.has(later.run);
      one.run = this.events.slice(at).find(isHeir)?.run ?? run;
    }
  }

  /** Subtracts an import's increments from the later rows too, so that importing their values again adds them back. */
  #lowerLaterRows(run: string): void {
    for (const { uuid, by = 0, addedBy } of this.events.filter((one) => one.run === run && one.isListed)) {
      const rows = this.said.get(uuid) ?? [];
      const own = rows.findIndex((row) => row.run === addedBy);
      for (const { values, names } of own < 0 ? [] : rows.slice(own + 1))
        if ("hits" in names) values.set("hits", Number(values.get("hits")) - by);
    }
  }

  /**
   * Returns whether a user deleted the entry and it has not been restored since. Imports that were undone are ignored.
   */
  #isDeleted(uuid: Uuid): boolean {
    const lives = this.events.filter((one) => one.uuid === uuid && one.op !== "put");
    return lives.findLast(({ op, run }) => op === "kill" || !this.undone.has(run))?.op === "kill";
  }

  /** Models an import as a three-way merge that uses the actual previous values instead of hashes. */
  import(run: string, rows: readonly Row[], replaces: boolean) {
    for (const { uuid, attributes, isListed, was } of rows) {
      const here = this.state().get(uuid);
      const file: Values = new Map(allPlaces(SCHEMA, attributes));
      const next: Values = new Map(file);
      const maker = this.events.findLast((one) => one.uuid === uuid && one.op === "make")?.run;
      const counts = (one: string) => !this.undone.has(one) || (here !== undefined && one === maker);
      const standing = (this.said.get(uuid) ?? []).filter((one) => counts(one.run));
      const isCounted = was && file.has("hits") && file.get("hits") !== was.get("hits");
      const say = () => {
        const last = standing.at(-1);
        const isSame = last && textOf(last.names) === textOf(attributes) && shown(last.values) === shown(next);
        if (isListed && !isSame)
          this.said.set(uuid, [...(this.said.get(uuid) ?? []), { run, names: attributes, values: next }]);
      };
      if (here === undefined) {
        if ((isListed || was) && this.#isDeleted(uuid) && !replaces) continue;
        this.events.push({ run, op: "make", uuid });
        this.said.delete(uuid);
        standing.length = 0;
        for (const [place, value] of file)
          this.events.push({ run, op: "put", uuid, place, ...(place === "hits" ? { by: Number(value) } : { value }) });
        say();
        continue;
      }
      for (const place of new Set([...file.keys(), ...here.keys()])) {
        const name = place.split("\0", 1)[0] as string;
        if (!(name in attributes)) continue;
        const base = isListed && !replaces ? standing.findLast(({ names }) => name in names)?.values : was;
        const [f, h, b] = [file, here, base].map((values) => textOf(values?.get(place)));
        if (f === h) continue;
        const put = (more: Partial<Event>) => this.events.push({ run, op: "put", uuid, place, ...more });
        if (place === "hits" && was) {
          if (isCounted) put({ by: Number(file.get(place)) - Number(was.get(place) ?? 0) });
        } else if (place === "hits") {
          const by = Number(file.get(place) ?? 0) - Number((base ?? here).get(place) ?? 0);
          if (by !== 0 && attributes.hits !== null) put({ by, isListed, addedBy: run });
        } else if (base === undefined ? f !== "" || !isListed : h === b || this.#isRepeatUndone(uuid, place, base))
          put({ value: file.get(place) });
        else if (base !== undefined && f !== b)
          if (b === "") next.delete(place);
          else next.set(place, base.get(place) as Json);
      }
      say();
    }
  }
}

const shown = (values: ReadonlyMap<string, unknown>): string =>
  JSON.stringify([...values].sort(([one], [other]) => (one < other ? -1 : 1)));

const randomOf = (seed: number) => {
  let state = (seed * 2654435761) >>> 0 || 1;
  const fraction = (): number => {
    for (const shift of [13, -17, 5]) state = (state ^ (shift > 0 ? state << shift : state >>> -shift)) >>> 0;
    return state / 2 ** 32;
  };
  const below = (count: number): number => Math.floor(fraction() * count);
  return {
    fraction,
    below,
    bytes: (length: number) => Uint8Array.from({ length }, () => below(256)),
    pick: <T>(all: readonly T[]): T => all[below(all.length)] as T,
    chance: (share: number) => fraction() < share,
  };
};

const runHistory = async (seed: number): Promise<void> => {
  const random = randomOf(seed);
  const { pick, chance } = random;
  let micros = 1_700_000_000_000_000;
  const clock = {
    wallMicros: () => micros,
    monotonicMs: () => micros / 1_000,
    sleep: (_: number, signal?: AbortSignal) =>
      new Promise<void>((resolve) => signal?.addEventListener("abort", () => resolve())),
  };
  const model = new PlainModel();
  const rules = seed % 2 === 0 ? KINDS : { attributes: SCHEMA };
  const open = () => openReplica({ storage: memoryStorage(), clock, random: randomOf(random.below(1e9)), ...rules });
  const nodes = [await open(), await open()] as [Replica, Replica];
  const pull = async (to: Replica, from: Replica, isFirst = false): Promise<void> => {
    const dial = () => {
      const [near, far] = channelPair({ partners: ["repl://from", "repl://to"] });
      void from.accept(far);
      return near;
    };
    if (!isFirst) return void (await to.pullFrom(dial(), { connect: async () => dial() }));
    to.setPartners([{ origin: "repl://from", type: "pull", automaticRefresh: false, connect: async () => dial() }]);
    await to.refresh({ from: "repl://from" });
    to.setPartners([]);
  };
  const app = importRoutes(nodes[0]);
  const request = async <T>(path: string, body?: object): Promise<T> => {
    const answer = await app.request(path, { method: "POST", ...(body && { body: JSON.stringify(body) }) });
    const text = await answer.text();
    expect(answer.status, text).toBe(200);
    return JSON.parse(text);
  };
  const first = "00000000-0000-4000-8000-000000000009" as Uuid;
  micros += 5_000;
  await nodes[0].create({ number: "9" }, { uuid: first });
  model.events.push({ op: "make", uuid: first }, { op: "put", uuid: first, place: "number", value: "9" });
  await pull(nodes[1], nodes[0], true);
  const values: Readonly<Record<string, () => Json>> = {
    town: () => pick(["Basel", "Zug", "Chur"]),
    tags: () => pick([["x"], ["y"], ["x", "y"], []]),
    // `$object` makes the map one column instead of one column per key.
    meta: () => ({ $object: pick<Json>([{ k: 1 }, { k: 2, l: 1 }, { l: 2 }]) }),
    hits: () => 1 + random.below(9),
    ref: () => pick([first, ...model.state().keys()]),
  };
  const some = (number: string): JsonObject => ({
    number,
    ...Object.fromEntries(
      Object.keys(values)
        .filter(() => chance(0.6))
        .map((name) => [name, chance(0.2) && name !== "hits" ? null : (values[name]?.() as Json)]),
    ),
  });
  const runs: Uuid[] = [];
  const log: string[] = [];
  const exports: (readonly Row[])[] = [];
  for (let step = 0; step < 18; step += 1) {
    micros += 5_000;
    const node = pick(nodes);
    const state = model.state();
    const live = [...state.keys()];
    const act = random.fraction();
    const run = `00000000-0000-4000-9000-0000000000${10 + step}` as Uuid;
    if (act < 0.05 && live.length > 0) {
      const [uuid, number] = [pick(live), `moved ${step}`];
      await node.modify(uuid, { number });
      model.events.push({ op: "put", uuid, place: "number", value: number });
      log.push(`${uuid} gives up its number`);
    } else if (act < 0.33 && live.length > 0) {
      const uuid = pick(live);
      const name = pick(Object.keys(values));
      const there = [...(state.get(uuid) as Values)].filter(([place]) => place.split("\0", 1)[0] === name);
      const [place, value] = pick([...there, ...allPlaces(SCHEMA, { [name]: (values[name] as () => Json)() })]) ?? [];
      if (place === undefined || value === undefined) continue;
      const isGone = name !== "hits" && state.get(uuid)?.has(place) === true;
      await node.modify(uuid, changesOf(SCHEMA, new Map([[place, isGone ? undefined : value]])));
      const change = name === "hits" ? { by: Number(value) } : { value: isGone ? undefined : value };
      model.events.push({ op: "put", uuid, place, ...change });
      log.push(`${place} of ${uuid} is ${JSON.stringify(change)}`);
    } else if (act < 0.39 && live.length > 0) {
      const uuid = pick(live);
      await node.delete(uuid);
      model.events.push({ op: "kill", uuid });
      log.push(`delete ${uuid}`);
    } else if (act < 0.47) {
      const rows: Row[] = [];
      for await (const { uuid, attributes, hiddenValues } of node.entries()) {
        const cells = Object.entries(attributesToJson(attributes));
        const base = [`s=${step}`, ...cells.flatMap(([name, json]) => printsOfColumn(uuid, [name], json))].join(" ");
        const was = new Map(state.get(uuid));
        for (const name of Object.keys(hiddenValues ?? {})) was.delete(name);
        const whole = cells.map(([name, json]) => [name, name === "meta" ? { $object: json } : json]);
        rows.push({ uuid, attributes: Object.fromEntries(whole), was, base });
      }
      exports.push(rows);
    } else if (act < 0.6 && exports.length > 0) {
      const edited = (row: Row): JsonObject => (chance(0.6) ? some(String(row.attributes.number)) : {});
      // The import package has a generated test for repeated imports of one export.
      const [exported = []] = exports.splice(random.below(exports.length), 1);
      const rows = exported.map((row) => ({
        ...row,
        attributes: { ...row.attributes, ...edited(row) },
        isPart: true,
      }));
      log.push(`export ${run}: ${JSON.stringify(rows.map((row) => ({ ...row, was: shown(row.was ?? new Map()) })))}`);
      await request("/imports/rows", { id: run, file: "-", line: 1, rows });
      model.import(run, rows, false);
      runs.push(run);
    } else if (act < 0.66 && live.length > 0) {
      const rows = live
        .filter(() => chance(0.6))
        .map((uuid) => ({ uuid, attributes: some(pick(NUMBERS)), isPart: true }));
      log.push(`table ${run}: ${JSON.stringify(rows)}`);
      for (const row of rows) delete (row.attributes as Record<string, Json>).number;
      await request("/imports/rows", { id: run, file: "t", line: 1, rows });
      model.import(run, rows, false);
      runs.push(run);
    } else if (act < 0.85) {
      const replaces = chance(0.3);
      const having = (number: string): Uuid[] => live.filter((uuid) => state.get(uuid)?.get("number") === number);
      const numbers = NUMBERS.filter((number) => chance(0.6) && having(number).length < 2);
      const rows = numbers.map((number, at) => ({
        uuid: `00000000-0000-4000-a000-0000000${step + 10}00${at}` as Uuid,
        attributes: some(number),
        isDerived: true,
        isPart: true,
      }));
      log.push(`list ${run} ${replaces}: ${JSON.stringify(rows)}`);
      const answer = await request<ImportedRows>("/imports/rows", {
        id: run,
        file: "l",
        line: 1,
        key: "number",
        replaces,
        rows,
      });
      // A row matches the entry that currently has its key. An entry that used to have the key matches only if the row
      // has exactly the entry's former values.
      const wasSaid = (uuid: Uuid, at: number): boolean =>
        Object.entries(rows[at]?.attributes ?? {}).every(([name, json]) =>
          model.said
            .get(uuid)
            ?.some(
              ({ names }) =>
                shown(allPlaces(SCHEMA, { [name]: names[name] ?? null })) ===
                shown(allPlaces(SCHEMA, { [name]: json })),
            ),
        );
      for (const [at, uuid] of answer.uuids.entries())
        if (having(numbers[at] as string).length > 0 || !wasSaid(uuid, at))
          expect(live.includes(uuid) ? [uuid] : [], `seed ${seed}\n${log.join("\n")}`).toEqual(
            having(numbers[at] as string),
          );
      model.import(
        run,
        rows.map((row, at) => ({ ...row, uuid: answer.uuids?.[at] as Uuid, isListed: true })),
        replaces,
      );
      runs.push(run);
    } else if (runs.length > 0) {
      const [back] = runs.splice(random.below(runs.length), 1) as [Uuid];
      log.push(`undo ${back}`);
      if ((await listImports(nodes[0])).every(({ id }) => id !== back)) continue;
      await request(`/imports/${back}/undo`);
      model.undo(back);
    }
    micros += 5_000;
    for (const to of nodes) for (const from of nodes) if (to !== from) await pull(to, from);
    const expected = shown(new Map([...model.state()].map(([uuid, all]) => [uuid, shown(all)])));
    for (const replica of nodes) {
      const found = new Map<string, string>();
      for await (const { uuid, attributes, hiddenValues } of replica.entries())
        found.set(uuid, shown(allPlaces(SCHEMA, { ...hiddenValues, ...attributes } as JsonObject)));
      expect(shown(found), `seed ${seed}\n${log.join("\n")}`).toBe(expected);
    }
  }
  for (const replica of nodes) await replica.close();
};

const FIRST = Number(process.env.SEED ?? 1);
const COUNT = Number(process.env.COUNT ?? 60);

it("imports, concurrent changes and undos in any order match a reference model", async () => {
  for (let seed = FIRST; seed < FIRST + COUNT; seed += 1) {
    await runHistory(seed);
  }
});

it.for([
  [112, "an undo keeps an entry that has lost a map key"],
  [127, "a list restores a value that it had repeated from an undone import"],
  [178, "a list changes a map key that it had repeated from an undone import"],
  [366, "a repeated value is the merge base again once somebody has written after the undo"],
] as const)("seed %i: %s", ([seed]) => runHistory(seed));
