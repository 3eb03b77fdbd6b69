import { deepStrictEqual, ok } from "node:assert/strict";
import type { Client } from "@concordat/client";
import type { Kinds, Uuid } from "@concordat/replica";
import * as v from "valibot";
import { Device, SyncWorld, type TestNode } from "../../sync-world.js";
import { callsOf, type Values } from "../cafe.js";
import type { Dice } from "./ordinary-history.js";

const STEP_COUNT = 14;
const STEPS = ["deploy", "deploy", "reload", "reload", "office", "write", "write", "sync", "sync", "retry"] as const;

interface Version {
  /** The members of a supplier's `contact`. */
  readonly members: readonly string[];
  readonly hasTerms: boolean;
}

/** The second version adds an attribute with a default and a member. The third drops a member. */
const VERSIONS: readonly [Version, Version, Version] = [
  { members: ["phone", "fax"], hasTerms: false },
  { members: ["phone", "fax", "email"], hasTerms: true },
  { members: ["phone", "email"], hasTerms: true },
];

const DEFAULT_TERMS = "cash";

const kindsOf = ({ hasTerms, members }: Version): Kinds => ({
  supplier: {
    area: { type: "string", index: true },
    contact: { type: v.object(Object.fromEntries(members.map((name) => [name, v.optional(v.string())]))) },
    ...(hasTerms && { terms: { type: "string", default: DEFAULT_TERMS } }),
  },
});

/**
 * Plays a rollout in any order. The office runs the newest version, while a shop's node and its tablet's page change
 * their versions independently. See the README in the parent folder.
 */
export class Rollout {
  readonly #world = new SyncWorld({ replica: { kinds: kindsOf(VERSIONS[0]) } });
  readonly #device = new Device(this.#world, "ann");
  readonly #log: string[] = [];
  /** The members that some version of the shop's node has declared. */
  readonly #known = new Set(VERSIONS[0].members);
  /** The contacts that the user has written, and that the node has not confirmed yet. */
  readonly #unconfirmed = new Map<Uuid, { readonly contact: Values; isListed: boolean }>();
  /** The office's entries that the user has not edited yet. */
  readonly #unedited: Uuid[] = [];
  #shop!: TestNode;
  #office!: TestNode;
  #db!: Client<Kinds>;
  #server = VERSIONS[0];
  #page = VERSIONS[0];

  constructor(private readonly dice: Dice) {}

  /** Throws if the rollout violates an assertion. The error lists the steps. */
  async play(): Promise<void> {
    try {
      [this.#shop, this.#office] = [await this.#world.addNode(), await this.#world.addNode()];
      await this.#office.restart(kindsOf(VERSIONS[2]));
      this.#device.node = this.#shop;
      this.#world.grant("ann", ["north"], { kinds: ["supplier"] as never });
      await this.reload();
      for (let left = STEP_COUNT; left > 0; left -= 1) {
        const step = this.dice.pick(STEPS);
        await this[step]();
        this.#log.push(`${step} (node ${VERSIONS.indexOf(this.#server)}, page ${VERSIONS.indexOf(this.#page)})`);
      }
      await this.sync();
    } catch (cause) {
      throw new Error([Object(cause).message, ...this.#log].join("\n  "), { cause });
    } finally {
      await this.#world.close();
    }
  }

  async deploy(): Promise<void> {
    this.#server = this.dice.pick(VERSIONS);
    for (const name of this.#server.members) this.#known.add(name);
    await this.#shop.restart(kindsOf(this.#server));
  }

  async reload(): Promise<void> {
    this.#page = this.dice.pick(VERSIONS);
    await this.#db?.close();
    this.#db = await this.#device.openTab({ kinds: kindsOf(this.#page) });
  }

  async office(): Promise<void> {
    const values = { area: "north", contact: { phone: "0" }, terms: this.dice.pick(["30 days", DEFAULT_TERMS]) };
    this.#unedited.push(await callsOf(this.#office.db, "supplier").create(values));
    await this.#world.pull(this.#shop, this.#office);
  }

  /** Saves a form, which can also have a member that the page's own version does not know. */
  async write(): Promise<void> {
    const { members } = this.#page;
    const names = ["phone", "fax", "email"].filter((name) => name === "phone" || this.dice.oneIn(2));
    const form = Object.fromEntries(names.map((name) => [name, `${name} ${this.#log.length}`]));
    const [suppliers, [oldest]] = [callsOf(this.#db, "supplier"), this.#unedited];
    const edited = oldest && (await suppliers.get(oldest)) ? this.#unedited.shift() : undefined;
    if (edited) await suppliers.modify(edited, { contact: form });
    const uuid = edited ?? (await suppliers.create({ area: "north", contact: form }));
    // The page's own validator strips the others, so the user cannot expect them to be stored.
    this.#unconfirmed.set(uuid, { contact: only(members, form), isListed: false });
  }

  async retry(): Promise<void> {
    for (const { id } of this.#db.status().rejected) await this.#db.retry(id);
    for (const write of this.#unconfirmed.values()) write.isListed = false;
  }

  async sync(): Promise<void> {
    await this.#db.sync();
    await this.#checkWrites();
    await this.#checkReads();
  }

  async #checkWrites(): Promise<void> {
    const listed = this.#db.status().rejected.flatMap(({ writes }) => writes.map(({ uuid }) => uuid));
    for (const [uuid, write] of this.#unconfirmed) {
      if (write.isListed) continue;
      write.isListed = listed.includes(uuid);
      const isKnown = Object.keys(write.contact).every((name) => this.#known.has(name));
      ok(isKnown || write.isListed, "Nothing stripped: the node has confirmed a write without its new member.");
      ok(!isKnown || !write.isListed, "Old pages work: the node has rejected a write whose members it has known.");
      if (write.isListed) continue;
      const stored = Object((await this.#shop.db.get(uuid))?.attributes.contact);
      const expected = only(this.#server.members, write.contact);
      deepStrictEqual(only(Object.keys(write.contact), stored), expected, "Nothing stripped: a member is missing.");
      this.#unconfirmed.delete(uuid);
    }
  }

  async #checkReads(): Promise<void> {
    if (!this.#page.hasTerms) return;
    for (const { attributes, uuid } of (await callsOf(this.#db, "supplier").query()).entries) {
      const stored = (await this.#shop.db.get(uuid))?.attributes.terms;
      if (stored === undefined || this.#server.hasTerms)
        deepStrictEqual(attributes.terms, stored ?? DEFAULT_TERMS, "Nothing withheld: the page has another value.");
      else
        deepStrictEqual(
          [attributes.terms, this.#db.status().problem?.code],
          [undefined, "schema_mismatch"],
          "Nothing withheld: the page conceals that it lacks a value.",
        );
    }
  }
}

const only = (names: readonly string[], values: Values): Values =>
  Object.fromEntries(Object.entries(values).filter(([name]) => names.includes(name)));
