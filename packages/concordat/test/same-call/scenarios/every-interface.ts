// Sends each drawn write through every interface, and then asks every interface the same drawn query.
import { expectAnswer, expectEntries } from "../comparison.js";
import { expectAccepted, rejectionOf } from "../difference.js";
import { drawQuery } from "../draw/draw-query.js";
import { openClientCalls } from "../interfaces/client.js";
import { openHttp, openServerNode } from "../interfaces/http.js";
import { openImports } from "../interfaces/import.js";
import type { CheckReads, Interface } from "../interfaces/interface.js";
import { openLateWrites, openTransactions } from "../interfaces/library.js";
import { OpenLiveQuery } from "../interfaces/open-live-query.js";
import { askKind, type HasKinds, makeCall } from "../interfaces/typed-calls.js";
import type { Query } from "../model/calls.js";
import type { Model } from "../model/model.js";
import { expectOutcome, Session, type Step } from "../session.js";
import type { World } from "../world.js";

const TURNS = 9;

export const everyInterface = async (world: World): Promise<void> => {
  const { dice, schema } = world;
  const client = await openClientCalls(world);
  const transactions = await openTransactions(world);
  const interfaces: Interface[] = [transactions, client];
  for (const open of [openLateWrites, openHttp, openServerNode, openImports]) interfaces.push(await open(world));
  const session = new Session(world, await world.openNode({ hasIndexes: false }), () => client.device.newUuid());

  const liveQueries = Object.entries({ library: transactions.node, client: client.device }).flatMap(
    ([name, { kinds }]) => [1, 2].map(() => new OpenLiveQuery(world, name, kinds.item, drawQuery(dice, schema))),
  );

  for (let turn = 0; turn < TURNS; turn += 1) {
    const step = await session.make();
    const query = drawQuery(dice, schema);
    for (const one of interfaces) await checkInterface(world, one, step, query);
    const hasIndexes = dice.chance(0.5);
    const { node } = hasIndexes ? transactions : session;
    await checkQuery(world, hasIndexes ? "library with indexes" : "library", node, step.after, query);
    for (const liveQuery of liveQueries) await liveQuery.expectResults(step.after);
  }
};

const checkInterface = async (world: World, one: Interface, step: Step, query: Query): Promise<void> => {
  const { after: model, call } = step;
  const topic = `${one.name}, ${call.method}`;
  const check: CheckReads = async (moment, reader) => {
    await expectEntries(`${topic}, ${moment}`, reader, model);
    await checkQuery(world, `${one.name}, ${moment}`, reader, model, query);
  };
  const write = one.prepare(step);
  if (write) {
    const rejection = await rejectionOf(() => write(check));
    expectOutcome(one.name, step, rejection);
    world.observeOutcome(one.name, rejection);
  } else if (step.isAccepted) await expectAccepted(`${topic} in the library`, () => makeCall(world, one.node, call));
  await one.settle?.();

  await expectEntries(topic, one.node, model);
  if (one.device) await expectEntries(`${topic}, after the sync`, one.device, model);
  const answer = await expectAccepted(`${one.name}, filter`, async () => one.filter?.(query));
  if (answer === undefined) return;
  await world.checkAnswer(model, (own) =>
    expectAnswer(`${one.name}, filter`, answer, own, query, own.select("item", query.selection)),
  );
};

const checkQuery = async (
  world: World,
  name: string,
  { kinds }: HasKinds,
  model: Model,
  query: Query,
): Promise<void> => {
  const answer = await expectAccepted(`${name}, query`, () => askKind(kinds.item, query));
  await world.checkAnswer(model, (own) => {
    expectAnswer(`${name}, query`, answer, own, query, own.select("item", query.selection));
  });
};
