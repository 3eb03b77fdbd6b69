import type { Answer, Query } from "../model/calls.js";
import { isOperation } from "../model/changed-value.js";
import { attributeOf } from "../model/schema.js";
import { canonical, leavesOf, mapValues, type Values } from "../model/values.js";
import type { Step } from "../session.js";
import { asReplica, type World } from "../world.js";
import { httpClientOf, type Send } from "./http-client.js";
import type { Interface } from "./interface.js";
import { hasFilterForm, hasJsonForm, needsWrapper, toFilter, toJson, toMergePatch } from "./json-form.js";
import { type Page, type TotalsRows, uuidsOf } from "./typed-calls.js";

/** Sends each call to the HTTP API of an application's node. */
export const openHttp = async (world: World): Promise<Interface> => {
  const node = await world.openNode();
  const send = httpClientOf(node);
  return {
    name: "HTTP",
    node,
    prepare: (step) => prepareRequest(world, send, step, step.call.values ?? {}),
    filter: (query) => askWithFilter(send, query, (_, operand) => operand),
  };
};

/**
 * Sends each call to a server node, which knows only the shared schema. A server node runs no validators, so its
 * clients send the values that are to be stored. See docs/guides/schema.md.
 */
export const openServerNode = async (world: World): Promise<Interface> => {
  const node = await world.openNode();
  const server = await world.openEmptyNode({ rules: "domain" });
  world.onClose(world.product.replica.connect(asReplica(node), asReplica(server)).disconnect);
  await server.waitFor(node.token());
  const send = httpClientOf(server);
  return {
    name: "server node",
    node,
    prepare: (step) => {
      const { kind, method, uuid, values = {} } = step.call;
      const hasValidator = (name: string) => attributeOf(world.schema, kind, name).hasValidator;
      if (!step.isAccepted && Object.keys(values).some(hasValidator)) return undefined;
      const stored = step.after.stored(uuid);
      // An empty set or map has no stored value, and needs no validator.
      const sent = mapValues(values, (value, name) => {
        if (!hasValidator(name)) return value;
        return stored[name] === undefined && method !== "modify" ? value : stored[name];
      });
      // Without the validator, the server node does not know that the attribute allows `null`.
      const hasNull = (given: Values): boolean =>
        Object.keys(sent).some((name) => hasValidator(name) && leavesOf(given[name]).includes(null));
      return hasNull(sent) ? undefined : prepareRequest(world, send, step, sent, !hasNull(step.before.stored(uuid)));
    },
    settle: () => Promise.all([node.waitFor(server.token()), server.waitFor(node.token())]),
    filter: (query) =>
      askWithFilter(send, query, (name, operand) => {
        const attribute = attributeOf(world.schema, "item", name);
        return attribute.hasValidator ? attribute.convert(operand) : operand;
      }),
  };
};

/** Draws one of the requests that are equivalent to a call. HTTP has no bulk writes. */
const prepareRequest = (world: World, send: Send, { before, call }: Step, values: Values, maySendSeen = true) => {
  const { dice, schema } = world;
  const { by, kind, method, uuid, where } = call;
  const operations = Object.entries(values).flatMap(([name, change]) =>
    isOperation(attributeOf(schema, kind, name), change) ? [change] : [],
  );
  // JSON has no `undefined`, so an operation without operands would become an empty object.
  if (where || !hasJsonForm(values) || operations.some((one) => JSON.stringify(one) === "{}")) return undefined;

  const current = method === "modify" && uuid ? before.read(uuid) : {};
  const mayPatch = method === "modify" && operations.length === 0 && !needsWrapper({ current, values });
  const op = mayPatch && dice.chance(0.6) ? "patch" : method;
  // `save` takes only declared names.
  const nameField = op === "save" ? "name" : dice.pick(["name", "storedName"] as const);
  const changes = Object.entries(values).flatMap(([name, value]) => {
    const json = toMergePatch(op === "patch" ? current[name] : undefined, value);
    // A complete entry omits the attributes that have no value.
    if (value === undefined && method !== "modify") return [];
    return [[attributeOf(schema, kind, name)[nameField], op === "patch" || value === undefined ? json : toJson(value)]];
  });
  const attributes = { ...Object.fromEntries(changes), ...((op === "create" || op === "put") && { kind }) };

  const written = Object.keys(values).map((name) => attributeOf(schema, kind, name));
  const hasSeen = op === "modify" && dice.chance(0.5);
  const read = written.flatMap((attribute) => {
    const value = before.stored(uuid)[attribute.name];
    return value === undefined ? [] : [[attribute[nameField], toJson(value)]];
  });
  // The model does not know the order of a set's elements, so it cannot say which set a removal has seen.
  const isOrderNeeded = written.some(({ merge, name }) => merge === "set" && values[name] === undefined);
  const seen = hasSeen && maySendSeen && !isOrderNeeded ? Object.fromEntries(read) : undefined;
  // `seen` does not make a counter safe to retry.
  const isSentTwice = seen && written.every(({ merge }) => merge !== "counter");

  const request = ((): Parameters<Send> => {
    if (op === "save") return ["POST", "/transactions", { operations: [{ op, kind, by, attributes }] }];
    const body = op === "delete" ? undefined : { attributes, seen };
    if (dice.chance(0.3)) return ["POST", "/transactions", { operations: [{ op, uuid, ...body }] }];
    if (op === "modify") return ["POST", `/entries/${uuid}/modify`, body];
    return [op === "create" ? "PUT" : op.toUpperCase(), `/entries/${uuid}`, body];
  })();
  return async () => {
    world.trace(() => `  ${JSON.stringify(request)}`);
    await send(...request);
    if (isSentTwice) await send(...request);
  };
};

const askWithFilter = async (
  send: Send,
  { limit, order: { missing, orderBy, reverse }, selection: { search, searchIn, where }, totals }: Query,
  operandOf: Parameters<typeof toFilter>[1],
): Promise<Answer | undefined> => {
  if (!hasFilterForm(where)) return undefined;
  const selection = { kind: "item", filter: toFilter(where, operandOf), search, searchIn: searchIn?.join() };
  const get = async <Body>(path: string, more: object): Promise<Body> => {
    const parameters = Object.entries({ ...selection, ...more }).filter(([, value]) => value);
    return JSON.parse(await send("GET", `${path}?${new URLSearchParams(parameters as [string, string][])}`));
  };
  const list = { limit, missing, sort: orderBy && `${reverse ? "-" : ""}${orderBy}` };
  let page = await get<Page>("/entries", { ...list, total: true });
  const { total } = page;
  const uuids = uuidsOf(page.entries);
  while (page.next) {
    page = await get<Page>("/entries", { ...list, cursor: page.next });
    uuids.push(...uuidsOf(page.entries));
  }
  const { totals: rows } = await get<{ totals: TotalsRows }>("/totals", totals);
  return { uuids, total: total as number, sums: rows.map(({ count, sum = 0 }) => canonical({ count, sum })).sort() };
};
