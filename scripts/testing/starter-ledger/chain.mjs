// Headquarters, the shops' nodes and the tablets, in memory. Data moves only when a step moves it.
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { memoryClientStorage, openClient } from "@concordat/client";
import { channelPair } from "@concordat/protocol";
import { openReplica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { turns } from "../../../apps/whole-application/src/world/test-clock.ts";
import { createOwnerApi } from "../../../examples/starter/server/owner-api.ts";
import { ownerRights, tillRights } from "../../../examples/starter/server/rights.ts";
import { createTillRoute } from "../../../examples/starter/server/shop.ts";
import { kinds } from "../../../examples/starter/shared/kinds.ts";
import { clock } from "./time.mjs";

/** The schema of a release that the nodes have rolled back, and that the tablets still run. */
const NEXT_KINDS = { ...kinds, line: { ...kinds.line, note: { type: "string" } } };

/** The errors with which a sync may fail for a while. */
const TEMPORARY_PROBLEMS = ["unauthorized", "server_busy"];

const neverConnect = (signal) => new Promise((_, reject) => signal.addEventListener("abort", reject));

export class Chain {
  headquarters = { origin: "repl://headquarters" };
  shops = [];
  kinds = kinds;

  constructor(random) {
    this.random = random;
  }

  async open(node, storage = memoryStorage()) {
    await node.db?.close();
    const { kinds, random } = this;
    node.storage = storage;
    node.db = await openReplica({ storage, kinds, area: "area", clock, random, onDiscard: drain });
    if (node === this.headquarters) {
      this.api = createOwnerApi(node.db, async () => ({
        user: "owner",
        ...(await ownerRights(node.db, { roles: ["owner"] })),
      }));
      return this.#listShops();
    }
    node.route = createTillRoute(node.db, node.code, async ({ headers }) => {
      const till = headers.get("x-till");
      const rights = await tillRights(node.db, node.code, { till });
      return rights && { ...rights, user: till };
    });
  }

  async addShop(shop) {
    this.shops.push(Object.assign(shop, { origin: `repl://${shop.code}`, isLinked: true }));
    this.#listShops();
    await this.replaceComputer(shop);
  }

  async replaceComputer(shop) {
    await this.open(shop);
    await this.#copy(shop);
  }

  async deployNextRelease() {
    this.kinds = NEXT_KINDS;
    for (const node of [this.headquarters, ...this.shops]) await this.open(node, node.storage);
  }

  backUp() {
    return buffer(this.headquarters.db.backup());
  }

  async restore(backup) {
    await this.open(this.headquarters);
    const outcome = await this.headquarters.db.restore({ backup: Readable.from(backup), discardLocalChanges: true });
    assert.equal(outcome.kind, "restored");
    await this.open(this.headquarters, this.headquarters.storage);
  }

  /** Replicates in both directions. */
  async replicate(shop) {
    if ((await this.#pull(shop, this.headquarters)) === "refresh-required") await this.#copy(shop);
    assert.match(await this.#pull(this.headquarters, shop), /applied|up-to-date/);
  }

  async openPage(tablet) {
    await tablet.db?.close();
    tablet.storage ??= memoryClientStorage();
    tablet.db = await openClient({
      url: "http://localhost/sync",
      user: tablet.till.code,
      kinds: NEXT_KINDS,
      storage: tablet.storage,
      autoSync: false,
      ports: { clock, random: this.random },
      fetch: (url, init) =>
        deliver(tablet, new Request(url, { ...init, headers: { ...init.headers, "x-till": tablet.till.code } })),
    });
  }

  /**
   * Returns whether the sync has succeeded.
   *
   * @param losses Says for each of the sync's first exchanges whether its "request" or its "response" is lost.
   */
  sync(tablet, losses = []) {
    const problems = losses.length > 0 ? [...TEMPORARY_PROBLEMS, "offline"] : TEMPORARY_PROBLEMS;
    const tolerate = (error) => (problems.includes(error.code) ? false : Promise.reject(error));
    tablet.losses = [...losses];
    return tablet.db.sync().then(() => true, tolerate);
  }

  async close() {
    for (const { db } of [this.headquarters, ...this.shops]) await db?.close();
  }

  #listShops() {
    const partnerOf = ({ origin, code }) => ({
      origin,
      type: "mutual-pull",
      automaticRefresh: false,
      connect: neverConnect,
      calls: true,
      site: { reads: ["all", code], writes: [code], gives: [] },
    });
    this.headquarters.db.setPartners(this.shops.map(partnerOf));
  }

  async #pull(consumer, supplier) {
    const connect = async () => dial(consumer, supplier);
    return (await outcomeOf(consumer.db.pullFrom(await connect(), { connect }))).kind;
  }

  async #copy(shop) {
    const { origin } = this.headquarters;
    let connections = 0;
    // The link's own connection is left waiting, so that only the refresh connects.
    const connect = async (signal) => (connections++ === 0 ? neverConnect(signal) : dial(shop, this.headquarters));
    const remove = shop.db.addPartner({ origin, type: "pull", automaticRefresh: false, connect });
    await turns(2);
    assert.equal((await shop.db.refresh({ from: origin }).finally(remove)).kind, "refreshed");
  }
}

const deliver = async (tablet, request) => {
  const loss = tablet.losses.shift();
  if (loss === "request") throw new Error("The request was lost.");
  const response = await tablet.till.shop.route(request);
  if (loss !== "response") return response;
  await response.text();
  throw new Error("The response was lost.");
};

const dial = (consumer, supplier) => {
  const [near, far] = channelPair({ partners: [supplier.origin, consumer.origin] });
  void supplier.db.accept(far);
  return near;
};

const drain = async (entries) => {
  for await (const entry of entries) assert.fail(`A node has discarded ${JSON.stringify(entry)}.`);
};
