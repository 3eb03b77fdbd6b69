import { createHash } from "node:crypto";
import { asConflict } from "./merge.js";
import { binary, bytesOf, nil, Refused, uuid } from "./message-pack.js";
import { cursorOf, message, optional, rowsOf, TYPE } from "./messages.js";
import { readRecord } from "./record.js";
import { clockMicros, vectorDigest } from "./replica.js";
import { isWrong } from "./wrong.js";

/* Pulling from a supplier: spec/protocol.md, sections 7.2, 7.4 and 7.5. */

const CLOCK_SKEW_MICROS_MAX = 300 * 1_000_000;

/** Keeps pulling over one connection until the connection closes. */
export const consume = async (connection, replica, { onPulled }) => {
  try {
    const supplier = await connection.exchangeHello(replica);
    const session = { connection, replica, supplier: supplier.server, remembered: undefined };
    for (;;) {
      if (!replica.needsRefresh) await pull(session);
      if (replica.needsRefresh) {
        await refresh(session, supplier.domain);
        // The next connection announces the new domain and server UUID.
        return connection.end();
      }
      onPulled();
      await connection.send(message(TYPE.subscribe));
      const reply = await connection.receive(TYPE.changed, TYPE.pong);
      if (reply === undefined) throw new Error("The supplier closed the connection.");
    }
  } catch (reason) {
    connection.end(reason);
    throw reason;
  }
};

/** Replaces this replica's data with the supplier's. Writes that no partner has pulled are lost. */
const refresh = async ({ connection, replica, supplier }, domain) => {
  await connection.send(message(TYPE.refresh, nil));
  const begin = await connection.receive(TYPE.begin, TYPE.unwilling);
  if (begin?.type !== TYPE.begin)
    throw new Error(`The supplier did not start the refresh: ${begin?.reason ?? "the connection was closed"}`);
  checkBegin(begin, "refresh", domain);
  replica.clear(begin.domain);
  await applyStream({ connection, replica, supplier }, begin);
  replica.purgeAs(begin.rows);
  replica.needsRefresh = false;
};

const pull = async (session) => {
  const { connection, replica, supplier } = session;
  const { remembered } = session;
  const rows = new Map(replica.rows);
  const moved = remembered ? [...rows].filter(([server, row]) => remembered.get(server) !== row) : rows;
  const digest = remembered ? binary(bytesOf(vectorDigest(rows))) : nil;
  session.remembered = rows;
  const cursor = optional(replica.cursors.get(supplier), cursorOf);
  await connection.send(message(TYPE.incremental, uuid(replica.domain), digest, rowsOf(moved), cursor));
  const { noChanges, domainMismatch, refreshRequired, unwilling, begin } = TYPE;
  const reply = await connection.receive(noChanges, domainMismatch, refreshRequired, unwilling, begin);
  if (reply?.type === begin) {
    checkBegin(reply, "incremental", replica.domain);
    await applyStream(session, reply);
  } else if (reply?.type === refreshRequired || reply?.reason === "critical") {
    replica.needsRefresh = !isWrong("ignores-refresh-required");
  } else if (reply?.type !== noChanges) {
    throw new Error(`The supplier did not send its changes. It replied with message type ${reply?.type ?? "none"}.`);
  }
};

const latestMicros = () =>
  isWrong("skew-unchecked") ? Number.MAX_SAFE_INTEGER : clockMicros() + CLOCK_SKEW_MICROS_MAX;

const checkBegin = (begin, kind, domain) => {
  if (begin.kind !== kind)
    throw new Refused("false_claim", `Expected a stream of kind ${kind}, but got ${begin.kind}.`);
  if (begin.domain !== domain && !isWrong("any-domain"))
    throw new Refused("false_claim", "The stream belongs to another domain.");
  for (const { seen, purged, at } of begin.rows.values()) {
    if (Math.max(seen, at) > latestMicros())
      throw new Refused("clock_skew", "The version vector has a timestamp too far in the future.");
    if (Math.max(purged, at) > seen)
      throw new Refused("false_claim", "A row of the version vector contradicts itself.");
  }
};

const readEntry = (record, servers) => {
  const entry = readRecord(record, servers, latestMicros());
  if (entry.conflictOf !== undefined && asConflict({ ...entry, uuid: entry.conflictOf }).uuid !== entry.uuid)
    throw new Refused("false_claim", `The UUID ${entry.uuid} is not derived from the record's conflictOf.`);
  return entry;
};

/** Applies the rest of a stream whose `Begin` has been checked. */
export const applyStream = async (session, begin) => {
  const { replica } = session;
  const { head } = replica;
  try {
    await applyChunks(session, begin);
  } finally {
    if (!isWrong("no-empty-change")) replica.announceUncovered(head);
  }
};

const applyChunks = async ({ connection, replica, supplier }, begin) => {
  const own = begin.rows.get(replica.server);
  if (own && own.seen > replica.row(replica.server).seen)
    throw new Error("This replica has been rolled back: the supplier has seen later changes from it.");
  replica.purgeAs(begin.rows);
  const hash = createHash("sha256");
  let count = 0;
  let reached = [0, ""];
  let last;
  const refuse = (words) => {
    throw new Refused("shape", words);
  };
  for (;;) {
    const step = await connection.receive(TYPE.chunk, TYPE.end);
    if (step === undefined) throw new Error("The supplier closed the connection in the middle of a stream.");
    if (step.cursor.server !== supplier) refuse("The cursor belongs to another server.");
    if (step.type === TYPE.end) {
      const { sequence, scan } = step.cursor;
      const isDigest = step.digest === hash.digest("hex") || isWrong("digest-unchecked");
      const isWhole = step.count === count && isDigest && sequence === begin.head && !scan;
      if (!isWhole)
        throw new Refused(
          "stream_digest",
          "The stream's count, digest or final cursor does not match the received records.",
        );
      // Apply the last chunk, its cursor and the version vector in one step.
      return replica.apply(last ?? [], supplier, step.cursor, begin.rows);
    }
    const place = placeOf(step.cursor);
    if (place[0] > begin.head) refuse("The cursor is beyond the head of the feed.");
    if (place[0] < reached[0] || (place[0] === reached[0] && place[1] <= reached[1]))
      refuse("The cursor did not advance.");
    reached = place;
    const entries = step.records.map((record) => readEntry(record, begin.servers));
    for (const record of step.records) hash.update(record);
    count += entries.length;
    if (last) replica.apply(last, supplier, last.cursor, isWrong("claims-early") ? begin.rows : undefined);
    last = Object.assign(entries, { cursor: step.cursor });
    if (isWrong("claims-early")) replica.apply(last, supplier, step.cursor, begin.rows);
  }
};

/** Returns the sort key of a cursor: its sequence, then the UUID of its scan. A cursor without a scan sorts last. */
const placeOf = ({ sequence, scan }) => (scan ? [scan.sequence, scan.uuid] : [sequence, "g"]);
