import type { EntryJson, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { attributesToJson } from "@concordat/json";
import type { Attributes, Replica, Uuid } from "@concordat/replica";
import { expectSame, rejectionOf } from "../../../../packages/concordat/test/same-call/difference.js";
import type { Dice } from "../../../../packages/concordat/test/same-call/draw/dice.js";
import { drawValue } from "../../../../packages/concordat/test/same-call/draw/draw-value.js";
import { AREAS, type Attribute } from "../../../../packages/concordat/test/same-call/model/schema.js";
import { asReplica, type World } from "../../../../packages/concordat/test/same-call/world.js";
import { httpData } from "../../src/daemon/data-api.js";
import { EntryWriter } from "../../src/daemon/write-entries.js";
import { Browser, type Region } from "./browser.js";

/** The values of every entry, by UUID. */
export type Snapshot = Readonly<Record<string, JsonObject>>;

/** An application's node with drawn items and lines, and an open web UI. */
export class Shop {
  readonly api = { ...httpData };
  readonly dice: Dice;
  readonly writer: EntryWriter;

  private constructor(
    readonly world: World,
    readonly region: Region,
    readonly replica: Replica,
    readonly browser: Browser,
    readonly schema: SchemaJson,
    readonly hasHistory: boolean,
  ) {
    this.dice = world.dice;
    this.writer = new EntryWriter(this.api, schema, { suffix: "", isProgram: true });
  }

  static async open(world: World, region: Region, history: boolean): Promise<Shop> {
    const replica = asReplica(await world.openNode({ history }));
    const browser = new Browser(replica);
    await browser.open();
    world.onClose(() => browser.close());
    const shop = new Shop(
      world,
      region,
      replica,
      browser,
      await httpData.schema(new AbortController().signal),
      history,
    );
    for (let count = 0; count < 3; count += 1) await shop.#addItem();
    return shop;
  }

  get attributes(): readonly Attribute[] {
    return Object.values(this.world.schema.item);
  }

  /** Draws an input, which is often a value that the region could misread. */
  drawInput(attribute: Attribute): unknown {
    if (attribute.name === "area") return this.dice.pick(AREAS);
    const awkward: Readonly<Record<string, readonly unknown[]>> = {
      number: [0.125, 1.125, -12.375, 999.999, 1234.567],
      date: [new Date(this.region.repeatedTime), new Date("2026-04-03T10:00:00Z")],
      string: ["", "one\r\ntwo", "1.250"],
    };
    const valid = this.dice.pick([attribute.valid, awkward[attribute.typeName] ?? attribute.valid]);
    return drawValue(this.dice, { ...attribute, valid });
  }

  /** Reads the entries of a kind as the web UI does, oldest first. */
  async list(kind: string): Promise<readonly EntryJson[]> {
    return (await this.api.list({ kind, orderBy: "@createdAt", limit: 100 })).entries;
  }

  async pickItem(): Promise<EntryJson> {
    const item = this.dice.pickAny(await this.list("item"));
    return item ?? this.#addItem().then(() => this.pickItem());
  }

  /** Reads all entries without the web UI. */
  async takeSnapshot(): Promise<Snapshot> {
    const { entries } = await this.replica.list({ limit: 100 });
    return Object.fromEntries(
      entries.map(({ uuid, attributes }) => [uuid, this.withoutEmpty(attributesToJson(attributes))]),
    );
  }

  async expectEntries(topic: string, expected: Snapshot, subject: () => string): Promise<void> {
    const actual = await this.takeSnapshot();
    for (const uuid of Object.keys({ ...actual, ...expected }))
      expectSame(topic, actual[uuid], expected[uuid], subject);
  }

  /** Drops empty sets and maps, and counters at 0, because an application reads those like a missing value. */
  withoutEmpty(values: JsonObject): JsonObject {
    const merging = this.attributes.filter(({ merge }) => merge !== "register").map(({ storedName }) => storedName);
    const isEmpty = (name: string) =>
      merging.includes(name) && ["0", "[]", "{}"].includes(JSON.stringify(values[name]));
    return Object.fromEntries(Object.entries(values).filter(([name]) => !isEmpty(name)));
  }

  /** Changes some attributes as the application would. A change that violates a constraint is left out. */
  async changeItem(uuid: string): Promise<void> {
    for (const attribute of this.attributes.filter(({ name }) => name !== "area" && this.dice.chance(0.5))) {
      const changes = { [attribute.storedName]: this.drawInput(attribute) } as Attributes;
      await rejectionOf(() => this.replica.modify(uuid as Uuid, changes));
    }
  }

  /** Creates an item with lines, unless another item has one of its unique values. */
  async #addItem(): Promise<void> {
    const given = this.attributes.filter(({ rules }) => rules.required || this.dice.chance(0.8));
    const values = Object.fromEntries(given.map((one) => [one.storedName, this.drawInput(one)]));
    await rejectionOf(async () => {
      const item = await this.replica.create({ ...values, kind: "item" } as Attributes);
      for (const quantity of [1, 2]) await this.replica.create({ kind: "line", item, quantity });
    });
  }
}
