import { hash } from "node:crypto";
import { attributesToJson, type Json, type JsonObject } from "@concordat/http-api/json";
import {
  allPlaces,
  changesOf,
  type ImportRequest,
  type PlannedRows,
  printsOfColumn,
  textOf,
} from "@concordat/import/write";
import { channelPair } from "@concordat/protocol";
import { openReplica, type Replica, type Schema, type Uuid } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, it } from "vitest";
import { importRoutes } from "../admin/import-routes.js";

/*
 * A property test with random imports of lists and edited exports under random options, changes on two nodes, reused
 * key values, and undos in any order. After each step, both nodes must match a reference model that replays everything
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
  /** The values that the row's author has seen, in an export or in the previous edition. */
  readonly was?: Values | undefined;
  /** For an exported row, the step at which it was exported. */
  readonly exportedAt?: number;
  readonly base?: string;
}
interface Event {
  readonly run?: string;
  readonly op: "make" | "put" | "kill";
  readonly uuid: Uuid;
  readonly place?: string;
  readonly value?: Json | undefined;
  readonly by?: number;
}
type Options = Pick<ImportRequest, "replaces" | "update" | "keepsChanges" | "appliesEdits" | "hasPrevious">;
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
  /** For each entry and place, the last step that has written its value, and whether that was an import or an undo. */
  readonly written = new Map<string, { readonly step: number; readonly isImport: boolean }>();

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
    const made = this.#lives((one) => this.undone.has(one)).filter(({ maker }) => maker === run);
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
  }

  /**
   * Returns whether a user deleted the entry and it has not been restored since. Imports that were undone are ignored.
   */
  #isDeleted(uuid: Uuid): boolean {
    const lives = this.events.filter((one) => one.uuid === uuid && one.op !== "put");
    return lives.findLast(({ op, run }) => op === "kill" || !this.undone.has(run))?.op === "kill";
  }

  /** Returns the events of an import, or `undefined` if it stops at an undecided cell. */
  plan(run: string, rows: readonly Row[], options: Options): Event[] | undefined {
    const events: Event[] = [];
    for (const row of rows) {
      const { uuid, attributes, isListed, was } = row;
      const here = this.state().get(uuid);
      const file = allPlaces(SCHEMA, attributes);
      const put = (place: string, value: Json | undefined, from = here): void => {
        const change = place === "hits" ? { by: Number(value ?? 0) - Number(from?.get(place) ?? 0) } : { value };
        events.push({ run, op: "put", uuid, place, ...change });
      };
      if (here === undefined) {
        const isNew = !this.events.some((one) => one.uuid === uuid);
        if (!options.replaces && (isNew ? was !== undefined : this.#isDeleted(uuid))) continue;
        events.push({ run, op: "make", uuid });
        for (const [place, value] of file) put(place, value);
        continue;
      }
      for (const place of new Set([...file.keys(), ...here.keys()])) {
        const name = place.split("\0", 1)[0] as string;
        if (!(name in attributes) || textOf(file.get(place)) === textOf(here.get(place))) continue;
        let verdict = this.#judge(row, place, file.get(place), here.get(place));
        if (options.replaces) verdict = isListed && !file.has(place) ? "kept" : "taken";
        else if (verdict === "open" && options.update) verdict = options.update.includes(name) ? "taken" : "kept";
        else if (verdict === "open" && (!isListed || options.hasPrevious))
          verdict = options.appliesEdits ? "taken" : options.keepsChanges ? "kept" : "open";
        if (verdict === "open") return undefined;
        if (verdict === "taken") put(place, file.get(place));
      }
    }
    return events;
  }

  /** Compares a cell with the actual value that its author has seen, instead of with a hash. */
  #judge({ uuid, was, exportedAt }: Row, place: string, file?: Json, here?: Json): "taken" | "kept" | "open" {
    if (was === undefined) return "open";
    const seen = textOf(was.get(place));
    if (seen === textOf(here)) return "taken";
    const last = this.written.get(`${uuid} ${place}`);
    const mayBeWithdrawn = exportedAt !== undefined && (last === undefined || last.step < exportedAt || last.isImport);
    return seen === textOf(file) && !mayBeWithdrawn ? "kept" : "open";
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

const uuidOfKey = (replica: Replica, number: string, times: number): Uuid => {
  const hex = hash("sha256", JSON.stringify([[replica.status().domainUuid, null, null], "number", number, times]));
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-8$3-a$4-$5") as Uuid;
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
    if (!isFirst) return void (await outcomeOf(to.pullFrom(dial(), { connect: async () => dial() })));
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
  // The import package has its own models for the counters in a file.
  const columns = Object.keys(values).filter((name) => name !== "hits");
  const some = (number: string): JsonObject => ({
    number,
    ...Object.fromEntries(
      columns.filter(() => chance(0.6)).map((name) => [name, chance(0.2) ? null : (values[name]?.() as Json)]),
    ),
  });
  const drawOptions = (): Options =>
    pick([
      {},
      { replaces: true },
      { keepsChanges: true },
      { appliesEdits: true },
      { update: columns.filter(() => chance(0.5)) },
    ]);
  /** Imports rows as the command does, and checks that the import stops exactly where the model does. */
  const load = async (run: Uuid, rows: readonly Row[], options: Options, previous: readonly Row[] = []) => {
    log.push(`import ${run} ${JSON.stringify([options, rows, previous])}`);
    const sent = (all: readonly Row[]) =>
      all.map(({ uuid, attributes, base, isListed }, at) => ({
        line: at + 1,
        uuid,
        attributes,
        base,
        isDerived: isListed,
        isPart: true,
      }));
    const key = rows.some(({ isListed }) => isListed) ? "number" : undefined;
    const job = `/imports/jobs/${await request("/imports/jobs", { id: run, file: "-", key, ...options })}`;
    if (previous.length > 0) await request(`${job}/previous`, sent(previous));
    const { isUndecided, outcomes } = await request<PlannedRows>(`${job}/rows`, sent(rows));
    const events = model.plan(run, rows, options);
    expect(isUndecided, `seed ${seed}\n${log.join("\n")}`).toBe(events === undefined);
    if (events && outcomes.some((outcome) => outcome === "created" || outcome === "changed")) {
      await request(`${job}/write`);
      model.events.push(...events);
      runs.push(run);
    }
    await request(`${job}/close`);
  };
  let edition: readonly Row[] = [];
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
      const edit = changesOf(SCHEMA, new Map([[place, isGone ? undefined : value]]));
      await node.modify(uuid, name === "hits" ? { hits: { increment: Number(value) } } : edit);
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
      for await (const { uuid, attributes, hiddenValues, modifiedAt } of node.entries()) {
        const cells = Object.entries(attributesToJson(attributes)).filter(([name]) => name !== "hits");
        const base = [
          "e",
          `t=${modifiedAt.ts}`,
          ...cells.flatMap(([name, json]) => printsOfColumn(uuid, [name], json)),
        ].join(" ");
        const was = new Map(state.get(uuid));
        for (const name of Object.keys(hiddenValues ?? {})) was.delete(name);
        const whole = cells.map(([name, json]) => [name, name === "meta" ? { $object: json } : json]);
        rows.push({ uuid, attributes: Object.fromEntries(whole), was, base, exportedAt: step });
      }
      exports.push(rows);
    } else if (act < 0.6 && exports.length > 0) {
      const edited = (row: Row): JsonObject => (chance(0.6) ? some(String(row.attributes.number)) : {});
      const rows = pick(exports).map((row) => ({ ...row, attributes: { ...row.attributes, ...edited(row) } }));
      await load(run, rows, drawOptions());
    } else if (act < 0.66 && live.length > 0) {
      const rows = live.filter(() => chance(0.6)).map((uuid) => ({ uuid, attributes: some("") }));
      for (const row of rows) delete (row.attributes as Record<string, Json>).number;
      await load(run, rows, drawOptions());
    } else if (act < 0.85) {
      const having = (number: string): Uuid[] => live.filter((uuid) => state.get(uuid)?.get("number") === number);
      // A new entry's UUID is derived from its key, and from the number of live entries that have given up that key.
      const derived = (number: string, times = 0): Uuid => {
        const uuid = uuidOfKey(nodes[0], number, times);
        return live.includes(uuid) ? derived(number, times + 1) : uuid;
      };
      const previous = chance(0.5) ? edition : [];
      edition = NUMBERS.filter((number) => chance(0.6) && having(number).length < 2).map((number) => {
        const earlier = previous.find(({ attributes }) => attributes.number === number);
        const was = earlier && new Map(allPlaces(SCHEMA, earlier.attributes));
        return { uuid: having(number)[0] ?? derived(number), attributes: some(number), isListed: true, was };
      });
      if (edition.length > 0)
        await load(run, edition, { ...drawOptions(), hasPrevious: previous.length > 0 }, previous);
    } else if (runs.length > 0) {
      const [back] = runs.splice(random.below(runs.length), 1) as [Uuid];
      log.push(`undo ${back}`);
      await request(`/imports/${back}/undo`);
      model.undo(back);
    }
    for (const [uuid, now] of model.state())
      for (const place of new Set([...now.keys(), ...(state.get(uuid)?.keys() ?? [])]))
        if (textOf(now.get(place)) !== textOf(state.get(uuid)?.get(place)))
          model.written.set(`${uuid} ${place}`, { step, isImport: act >= 0.47 });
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
