import {
  type Operation,
  REJECTION_CODES,
  type SyncRequest,
  type SyncResponse,
  type ValueChange,
  type Write,
} from "@concordat/client/protocol";
import { entryUuidOf } from "../../write/hashed-uuid.js";
import type { Dice } from "./dice.js";
import { EVES_CLIENTS, ForgedValues } from "./forged-values.js";
import type { HonestTill } from "./honest-till.js";
import { AREA, type SharedShop, type ShopNode } from "./shared-shop.js";

/** Has every member of `T`, so the type check fails if the protocol gains a member that Eve does not draw. */
type EveryMember<T> = { readonly [Name in keyof Required<T>]: T[Name] };

type CounterChange = Extract<ValueChange, { readonly merge: "counter" }>;

type Identity = NonNullable<Write["former"]>;

/** What a correct client would remember from the latest response. */
interface Position {
  readonly last: number;
  readonly token?: string | undefined;
}

/** Eve's hand-written device. Its requests are well-formed, but any of their members can be false. */
export class HostileDevice {
  readonly #values: ForgedValues;
  /** The position of each client ID on each node. Eve thus gives two nodes different writes under one number. */
  readonly #positions = new Map<string, Position>();
  /** The placeholders with which Eve has closed a client ID. */
  readonly #placeholders: Identity[] = [];
  /** The tokens which prove that a node has closed one of Eve's IDs. */
  readonly #closingTokens: string[] = [];
  readonly #sent: SyncRequest[] = [];
  /** How often this device forges a member. A request with few lies gets further into the node. */
  readonly #lieShare: number;

  constructor(
    private readonly dice: Dice,
    private readonly shop: SharedShop,
    till: HonestTill,
  ) {
    this.#values = new ForgedValues(dice, shop, till);
    this.#lieShare = dice.pick([0.05, 0.15, 0.3]);
  }

  /** Sends a new request, or sometimes an earlier one again. Returns the request and its outcome, for the report. */
  async send({ name, route }: ShopNode): Promise<string> {
    const isRepeated = this.#sent.length > 0 && this.dice.chance(0.1);
    const request = isRepeated ? this.dice.pick(this.#sent) : this.#request(name);
    this.#sent.push(request);
    const body = JSON.stringify(request);
    const headers = { "content-type": "application/json", "x-session": "eve" };
    const response = await route(new Request("http://localhost/sync", { method: "POST", headers, body }));
    const answer = (await response.json()) as SyncResponse;
    if (response.ok) {
      this.#values.issued.push(answer.token, ...(answer.changeTokens ?? []).flatMap((token) => token ?? []));
      if (request.writes.some(({ mayHaveCounted, number }) => mayHaveCounted && number <= answer.last))
        this.#closingTokens.push(answer.token);
      if (answer.last > request.last) this.#positions.set(`${name} ${request.client}`, answer);
    }
    const { fork, last, rejected } = answer;
    return `${body.slice(0, 2_000)}\n  ${response.status} ${JSON.stringify(response.ok ? { last, fork, rejected } : answer)}`;
  }

  #lie<T>(draw: () => T): T | undefined {
    return this.dice.maybe(this.#lieShare, draw);
  }

  /** Draws a member that ends most requests early, and that must therefore be rare. */
  #rareLie<T>(draw: () => T): T | undefined {
    return this.dice.maybe(this.#lieShare / 4, draw);
  }

  #flag(): boolean | undefined {
    return this.dice.maybe(2 * this.#lieShare, () => this.dice.chance(0.7));
  }

  #request(node: string): EveryMember<SyncRequest> {
    const [{ dice }, values] = [this, this.#values];
    const client = this.#lie(() => values.client()) ?? dice.pick(EVES_CLIENTS);
    const position = this.#positions.get(`${node} ${client}`) ?? { last: 0 };
    const last = this.#lie(() => values.number()) ?? position.last;
    const token = (): string => values.token();
    return {
      version: 1,
      user: this.#rareLie(() => dice.pick(["ann", "eve", "eve"])) ?? "eve",
      client,
      last,
      floor: this.#lie(() => dice.between(1, last + 1)) ?? 1,
      floorToken: this.#lie(token),
      forgottenTokens: this.#lie(() => dice.list(1, 2, token)) ?? dice.maybe(0.7, () => this.#closingTokens.slice(-2)),
      token: dice.maybe(2 * this.#lieShare, () => values.token(position.token)) ?? position.token,
      uploadToken: this.#rareLie(token),
      hasUploads: this.#flag(),
      nextUpload: this.#lie(token),
      expired: this.#lie(() => dice.list(1, 3, () => ({ token: token(), changeToken: values.changeToken() }))),
      originals: this.#lie(() =>
        dice.list(1, 3, () => [values.client(), values.number(), values.uuid(), values.attribute()] as const),
      ),
      tags: this.#lie(() => [[AREA, dice.pick(["stock", "sale", "other"]), dice.hexDigits(12)] as const]) ?? [],
      writes: dice.list(0, 3, (index) => this.#write({ client, number: last + 1 + index })),
      waitMs: this.#lie(() => dice.pick([1, 2 ** 53 - 1])) ?? 0,
      pageBytes: this.#lie(() => dice.pick([0, 1, 2 ** 53 - 1])),
      sums: this.#lie(() => [[AREA, dice.pick(["stock", "sale"]), dice.hexDigits(24)] as const]),
      subSums: [[AREA, "stock", 4, [1, 2], "A".repeat(24)]],
      sample: this.#lie(() => this.#operations()),
      readsExcess: this.#flag(),
      defaultsTag: "stale",
    };
  }

  #write(identity: Identity): EveryMember<Write> {
    const [{ dice }, values] = [this, this.#values];
    const carried = this.#rareLie(() => ({ ...this.#identity(), operations: this.#operations() }));
    const isEmpty = carried !== undefined || dice.chance(0.15);
    const isProbe = dice.chance(this.#lieShare / 4);
    const mayHaveCounted = isEmpty ? dice.pick([true, true, false, undefined]) : this.#flag();
    if (mayHaveCounted) this.#placeholders.push(identity);
    return {
      number: identity.number,
      nonce: values.nonce(),
      operations: isProbe ? undefined : isEmpty ? [] : this.#operations(),
      isRetry: dice.maybe(0.5, () => dice.chance(0.9)),
      mayHaveCounted,
      isRepeat: this.#flag(),
      token: carried ? values.token() : this.#lie(() => values.token()),
      changeToken: this.#lie(() => values.changeToken()),
      former: this.#lie(() => this.#identity()),
      carried,
      withdrawn: this.#lie(() => ({ code: dice.pick(REJECTION_CODES), operations: this.#operations() })),
    };
  }

  #identity(): Identity {
    if (this.#placeholders.length > 0 && this.dice.chance(0.5)) return this.dice.pick(this.#placeholders.slice(-3));
    return { client: this.#values.client(), number: this.#values.number() };
  }

  #operations(): Operation[] {
    return this.dice.list(1, 3, () => (this.dice.chance(0.25) ? this.#creation() : this.#edit()));
  }

  #creation(): Operation {
    const salt = `sale ${this.dice.between(1, 4)}`;
    const uuid = entryUuidOf("eve", salt);
    this.#values.created.push(uuid);
    return { op: "create", kind: "sale", uuid, salt, changes: { area: { merge: "register", value: AREA } } };
  }

  #edit(): EveryMember<Operation> {
    const [{ dice }, values] = [this, this.#values];
    return {
      op: this.#rareLie(() => dice.pick(["create", "delete"] as const)) ?? "modify",
      kind: this.#rareLie(() => dice.pick(["sale", values.attribute()])) ?? "stock",
      uuid: this.#rareLie(() => values.uuid()) ?? dice.pick(this.shop.stocks),
      salt: this.#lie(() => `sale ${dice.between(1, 4)}`),
      area: AREA,
      changes: { left: this.#increment(), ...this.#rareLie(() => this.#inventedChanges()) },
      corrects: this.#rareLie(() => [values.attribute()]),
      isCondition: this.#rareLie(() => true),
      seen: this.#rareLie(() => ({ [dice.pick(["stock", "sale"])]: dice.hexDigits(24) })),
      written: this.#rareLie(() => ({ [values.uuid()]: { [values.attribute()]: 1 } })),
    };
  }

  #increment(): EveryMember<CounterChange> {
    const [{ dice }, values] = [this, this.#values];
    const repeat = () => ({ ...(dice.chance(0.9) && this.#identity()), increment: values.amount(0.4) });
    return {
      merge: "counter",
      increment: values.amount(1 - this.#lieShare / 2),
      isAssigned: this.#flag(),
      keepsDifference: undefined,
      stripped: undefined,
      value: this.#rareLie(() => values.amount(0.5)),
      adjustment: this.#rareLie(() => values.amount(0.5)),
      assignments: this.#rareLie(() => values.amount(0.5)),
      repeats: dice.maybe(0.35, () => dice.list(1, dice.pick([1, 2, 4, 30]), repeat)),
    };
  }

  /** Draws either a few changes of any merge type, or hundreds of counters that the schema does not declare. */
  #inventedChanges(): Record<string, ValueChange> {
    const [{ dice }, values] = [this, this.#values];
    if (dice.chance(0.3)) {
      const prefix = dice.hexDigits(4);
      const change: ValueChange = { merge: "counter", increment: -1, repeats: [{ increment: -1 }] };
      return Object.fromEntries(dice.list(500, 1_000, (index) => [prefix + index, change]));
    }
    const change = (): ValueChange =>
      dice.pick<ValueChange>([
        this.#increment(),
        this.#increment(),
        { merge: "register", value: values.amount(0.5), isDefault: this.#flag() },
        { merge: "set", add: [values.uuid()], remove: [] },
        { merge: "map", set: { [values.attribute()]: 1 }, remove: [], seen: {} },
      ]);
    return Object.fromEntries(dice.list(1, 2, () => [values.attribute(), change()]));
  }
}
