import type { ServerUuid, Uuid } from "@concordat/replica";
import type { TokenRow } from "@concordat/replica/internal";
import { ClientToken, encodeContent, type TokenContent } from "../../request/client-token.js";
import { deviceIdOf, formatUuid, hashedUuid } from "../../write/hashed-uuid.js";
import type { Dice } from "./dice.js";
import type { HonestTill } from "./honest-till.js";
import type { SharedShop } from "./shared-shop.js";

export const EVES_CLIENTS = ["first", "second", "third"] as const;

const UNUSUAL_AMOUNTS = [0, 1, 7, -11, 1_000_000, -1_000_000, 2 ** 53 - 1, 1 - 2 ** 53, 2 ** 52 + 1];

const formatDigits = (number: number, count: number): string => number.toString(16).padStart(count, "0").slice(-count);

/**
 * Draws the values of Eve's requests. Eve knows more than she could read, because she also has Ann's requests. Most
 * values come from a few choices, so that the members of her requests often refer to each other.
 */
export class ForgedValues {
  /** The tokens that the nodes have given to Eve. */
  readonly issued: string[] = [];
  /** The entries that Eve has tried to create. */
  readonly created: Uuid[] = [];

  constructor(
    private readonly dice: Dice,
    private readonly shop: SharedShop,
    private readonly till: HonestTill,
  ) {}

  client(): string {
    return this.dice.pick([...EVES_CLIENTS, this.till.client.device.id]);
  }

  /** Draws the number of a transaction, which is usually one that Ann or Eve has just used or will use next. */
  number(): number {
    const { dice, till } = this;
    return dice.pick([0, 1, 1, 2, 2, 3, 4, till.sales.length, till.sales.length + 1, 0xf0_00_00, 2 ** 40 - 200]);
  }

  nonce(): number {
    const annsNonces = this.till.requests.flatMap(({ writes }) => writes.map(({ nonce }) => nonce));
    return this.dice.pick([1, 2, annsNonces.at(-1) ?? 0, this.dice.between(0, 2 ** 32)]);
  }

  /** Draws an amount that `allows` accepts with the given probability. */
  amount(probability: number): number {
    return this.dice.chance(probability) ? -this.dice.between(1, 10) : this.dice.pick(UNUSUAL_AMOUNTS);
  }

  /** Draws the UUID of an entry, or the UUID under which a node stores one of Ann's receipts. */
  uuid(): Uuid {
    const { dice, shop, till } = this;
    const receipt = hashedUuid("receipt", "ann", till.client.device.id, till.sales.length + dice.between(0, 1));
    const missing = hashedUuid("missing", dice.between(0, 1_000));
    const sales = [...this.created.slice(-2), ...till.sales.slice(-2).map(({ uuid }) => uuid)];
    return dice.pick([...shop.stocks, ...sales, receipt, missing]);
  }

  attribute(): string {
    const { dice } = this;
    const name = dice.pick(["left", "device", "area", "constructor", "kind", dice.hexDigits(8)]);
    return name.padEnd(dice.pick([0, 0, 255, 100_000]), "x");
  }

  /** Draws a token. It begins as `base` or as any other known token, and gains or loses rows and marks. */
  token(base?: string): string {
    const { dice } = this;
    const annsTokens = this.till.requests.slice(-2).flatMap(({ token }) => token ?? []);
    const known = base ?? dice.pick([undefined, ...this.issued.slice(-6), ...annsTokens]);
    const { marks, rows }: TokenContent = known === undefined ? { marks: [], rows: [] } : new ClientToken(known);
    const newRows = dice.maybe(0.3, () => this.#row()) ?? [];
    return encodeContent({
      rows: [...rows.filter(() => dice.chance(0.9)), newRows].flat(),
      marks: [...marks.filter(() => dice.chance(0.8)), ...dice.list(0, 3, () => this.#marks()).flat()],
    });
  }

  /** Draws a token with one row and at most two marks, which is the most that `changeToken` may have. */
  changeToken(): string {
    return encodeContent({ rows: [this.#row()], marks: this.#marks().slice(0, 2) });
  }

  #row(): TokenRow {
    const unknown = hashedUuid("server", this.dice.between(0, 2)) as string as ServerUuid;
    const servers = this.shop.nodes.flatMap(({ db }) => new ClientToken(db.token()).rows.map(({ server }) => server));
    return { server: this.dice.pick([...servers, ...servers, unknown]), seen: this.#micros() };
  }

  #micros(): number {
    const nowMicros = this.shop.clock.wallMicros();
    return this.dice.pick([1, nowMicros - 3_600_000_000, nowMicros - 1_000_000, nowMicros, nowMicros + 60_000_000]);
  }

  /** Draws marks that belong together. The table in the README of `exactly-once` lists their kinds. */
  #marks(): ServerUuid[] {
    const { dice, shop, till } = this;
    const client = this.client();
    const by = deviceIdOf(client === till.client.device.id && dice.chance(0.8) ? "ann" : "eve", client);
    const [tag, { db }] = [by.slice(-5), dice.pick(shop.nodes)];
    const hash = (count: number, ...values: string[]): string =>
      hashedUuid(...values)
        .replaceAll("-", "")
        .slice(-count);
    const number = (count: number): string => formatDigits(this.number(), count);
    const time = formatDigits(this.#micros(), 14);
    const domain = hash(10, "domain", dice.pick([db.status().domainUuid, "other"]));
    const digits = dice.pick([
      [`ffffff70${by}`],
      [`ffffffc${tag}${number(10)}${number(10)}`],
      [`ffffff6${time.padStart(25, "0")}`],
      [`ffffff${dice.pick(["8", "9", "a"])}${number(4)}${dice.hexDigits(7)}${time}`],
      [`ffffffd${dice.between(0, 1)}${domain}${number(14)}`],
      [hash(32, dice.pick(["passed", "waited"]), db.status().serverUuid)],
      // Every prefix also gets arbitrary digits, including the prefixes that no mark uses.
      [`ffffff${dice.hexDigits(26)}`],
      [`ffffff${dice.hexDigits(2)}`.padEnd(32, "f")],
    ]);
    return digits.map((one) => formatUuid(one) as ServerUuid);
  }
}
