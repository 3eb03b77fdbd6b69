import { compareChanges, knows } from "./merge.js";
import { array, boolean, bytesOf, hexOf, integer, map, nil, Reader, Refused, text, uuid } from "./message-pack.js";

/*
 * Entry records: spec/protocol.md, section 5.
 *
 * Servers are represented by their UUID in hex, and values and set elements by their encoding in hex. A register is a
 * list of versions, newest first.
 *
 *     entry   { uuid, created: { server, ts }, conflictOf, deletion: versions or undefined, attributes: Map }
 *     states  a Map from merge type to state: versions (register), a Map by element (set),
 *             a Map from key to versions (map), or a Map of rows (counter)
 *     row     { ts, increments, decrements } under its server, or { server, ts, client, step, total } under "~" and the
 *             client's name in hex, which sorts after every server
 *
 * This peer treats a merge type that an application defines as a register.
 */

const ENTRY_BYTES_MAX = 4 * 1024 * 1024;

const USERS_KIND = /^(?=.{1,100}$)[a-z0-9-]+(\.[a-z0-9-]+)+\/[a-z0-9._-]+$/;

const shape = (message) => {
  throw new Refused("shape", message);
};

/** Decodes and validates an entry record. `latest` is the latest allowed change timestamp, in microseconds. */
export const readRecord = (bytes, servers, latest) => {
  if (bytes.length > ENTRY_BYTES_MAX) shape("The record is larger than 4 MiB.");
  const reader = new Reader(bytes);

  const server = () => servers[reader.integer()] ?? shape("A server index is not in the server table.");
  const time = () => {
    const ts = reader.integer();
    if (ts > latest)
      throw new Refused(
        "clock_skew",
        `A change has the timestamp ${ts}, but the latest allowed timestamp is ${latest}.`,
      );
    return ts;
  };
  const change = () => {
    reader.arrayOf(2);
    return { server: server(), ts: time() };
  };
  const context = (own, least) => {
    const known = new Map();
    let before = "";
    for (const { server, ts } of reader.list(change)) {
      if (server <= before || server === own.server || ts >= own.ts)
        shape("A causal context is out of order or does not precede its change.");
      known.set(server, ts);
      before = server;
    }
    return known.size < least ? shape("A causal context is empty.") : known;
  };
  const version = (parts, contextLeast = 1) => {
    const own = change();
    let value;
    if (parts === 2 || (parts > 2 && !reader.nil())) value = reader.value();
    return { ...own, value, context: parts > 2 ? context(own, contextLeast) : new Map() };
  };
  const register = () => {
    const parts = reader.array();
    if (parts < 1 || parts > 4) shape("Expected a register.");
    if (parts < 4) return [version(parts)];
    const versions = [version(4, 0)];
    for (let count = reader.array() || shape("The list of concurrent versions is empty."); count > 0; count -= 1) {
      const others = reader.array();
      if (others < 1 || others > 3) shape("Expected a register version.");
      const other = version(others);
      if (compareChanges(versions.at(-1), other) <= 0) shape("Register versions are out of order.");
      if (versions.some((one) => knows(one, other)))
        shape("A register contains a version that another version supersedes.");
      versions.push(other);
    }
    return versions;
  };
  const counterRow = () => {
    const parts = reader.array();
    if (parts !== 4 && parts !== 6) shape("Expected a counter's row.");
    const [whose, ts] = [server(), time()];
    if (parts === 4) return [whose, { ts, increments: reader.integer(), decrements: reader.integer() }];
    const [client, step, isNegative, amount] = [reader.text(), reader.integer(), reader.boolean(), reader.integer()];
    if (client === "" || (isNegative && amount === 0)) shape("A client's row has an empty name or a negative zero.");
    return [`~${hexOf(client)}`, { server: whose, ts, client, step, total: isNegative ? -amount : amount }];
  };
  const some = (count) => count || shape("An attribute state is empty.");
  const READ = {
    register,
    set: () => {
      const elements = new Map();
      let before = "";
      for (let count = some(reader.array()); count > 0; count -= 1) {
        reader.arrayOf(3);
        const state = { ...change(), present: reader.boolean() };
        const element = reader.value();
        if (element <= before) shape("Set elements are out of order.");
        elements.set(element, state);
        before = element;
      }
      return elements;
    },
    map: () => {
      const keys = new Map();
      let before;
      for (let count = some(reader.map()); count > 0; count -= 1) {
        before = reader.key(before);
        keys.set(before, register());
      }
      return keys;
    },
    counter: () => {
      const totals = new Map();
      let before = "";
      for (let count = some(reader.array()); count > 0; count -= 1) {
        const [key, row] = counterRow();
        if (key <= before) shape("A counter's rows are out of order.");
        totals.set(key, row);
        before = key;
      }
      return totals;
    },
  };
  const stateOf = (kind) => {
    if (Object.hasOwn(READ, kind)) return READ[kind]();
    return USERS_KIND.test(kind) ? register() : shape("A merge type is neither built in nor a valid custom name.");
  };
  const attributes = (least) => {
    const all = new Map();
    let name;
    let count = reader.map();
    if (count < least) shape("The attribute map must not be empty.");
    for (; count > 0; count -= 1) {
      name = reader.key(name);
      if (name === "" || Buffer.byteLength(name) > 255) shape("An attribute name must have between 1 and 255 bytes.");
      const states = new Map();
      let kind;
      for (let kinds = some(reader.map()); kinds > 0; kinds -= 1) {
        kind = reader.key(kind);
        states.set(kind, stateOf(kind));
      }
      all.set(name, states);
    }
    return all;
  };
  const deletion = () => {
    if (reader.peek() === 0x92) return [{ ...change(), value: undefined, context: new Map() }];
    const versions = register();
    if (versions.some(({ value }) => value !== undefined)) shape("A deletion must not have a value.");
    if (versions.length === 1 && versions[0].context.size === 0) shape("A deletion is not in its shortest encoding.");
    return versions;
  };

  const parts = reader.array();
  if (parts !== 4 && parts !== 5) shape("Expected an entry record.");
  const entry = { uuid: reader.uuid(), created: change(), conflictOf: reader.nil() ? undefined : reader.uuid() };
  const token = reader.peek();
  const isLive = parts === 4 && (token >> 4 === 8 || token === 0xde || token === 0xdf);
  entry.deletion = isLive ? undefined : deletion();
  entry.attributes = isLive || parts === 5 ? attributes(isLive ? 0 : 1) : new Map();
  return reader.isAtEnd ? entry : shape("The record is followed by extra bytes.");
};

const sorted = (entries) => [...entries].sort(([left], [right]) => (left < right ? -1 : 1));

const counterCells = ({ increments, decrements, client, step, total }) =>
  client === undefined
    ? [integer(increments), integer(decrements)]
    : [text(client), integer(step), boolean(total < 0), integer(Math.abs(total))];

/** Encodes an entry record. `indexOf` returns the index of a server in the stream's server table. */
export const writeRecord = ({ uuid: id, created, conflictOf, deletion, attributes }, indexOf) => {
  const change = ({ server, ts }) => array(integer(indexOf(server)), integer(ts));
  const context = (known) => array(...sorted(known).map(([server, ts]) => change({ server, ts })));
  const valueOrNil = (value) => (value === undefined ? nil : bytesOf(value));
  const version = (one) => {
    if (one.context.size > 0) return array(change(one), valueOrNil(one.value), context(one.context));
    return one.value === undefined ? array(change(one)) : array(change(one), bytesOf(one.value));
  };
  const register = ([first, ...others]) =>
    others.length === 0
      ? version(first)
      : array(change(first), valueOrNil(first.value), context(first.context), array(...others.map(version)));
  const WRITE = {
    register,
    set: (elements) =>
      array(
        ...sorted(elements).map(([element, state]) => array(change(state), boolean(state.present), bytesOf(element))),
      ),
    map: (keys) => map([...keys].map(([key, versions]) => [key, register(versions)])),
    counter: (totals) =>
      array(
        ...sorted(totals).map(([key, { server = key, ts, ...row }]) =>
          array(integer(indexOf(server)), integer(ts), ...counterCells(row)),
        ),
      ),
  };
  const states = map(
    [...attributes].map(([name, kinds]) => [
      name,
      map([...kinds].map(([kind, state]) => [kind, (WRITE[kind] ?? register)(state)])),
    ]),
  );
  const identity = [uuid(id), change(created), conflictOf === undefined ? nil : uuid(conflictOf)];
  if (deletion === undefined) return array(...identity, states);
  const [{ context: known }] = deletion;
  const gone = deletion.length === 1 && known.size === 0 ? change(deletion[0]) : register(deletion);
  return attributes.size === 0 ? array(...identity, gone) : array(...identity, gone, states);
};

/** Returns all servers that an entry's record refers to. */
export const serversIn = ({ created, deletion, attributes }) => {
  const found = new Set([created.server]);
  const versions = (some) => {
    for (const { server, context } of some) for (const one of [server, ...context.keys()]) found.add(one);
  };
  if (deletion) versions(deletion);
  for (const kinds of attributes.values()) {
    for (const [kind, state] of kinds) {
      if (kind === "map") for (const some of state.values()) versions(some);
      else if (kind === "set") for (const { server } of state.values()) found.add(server);
      else if (kind === "counter") for (const [key, { server = key }] of state) found.add(server);
      else versions(state);
    }
  }
  return found;
};
