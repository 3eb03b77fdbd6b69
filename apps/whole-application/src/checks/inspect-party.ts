import { mayRead } from "../model/rights.js";
import { checkRows, describeRow, findRow, inFirstVersion, type Rows, withPlaceholders } from "../model/row.js";
import { check } from "../model/violation.js";
import { randomQuestion } from "../steps/random-question.js";
import { fileBytesOf, readRows } from "../world/conversions.js";
import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import { Tablet } from "../world/tablet.js";
import { sendRequest } from "../world/tablet-network.js";
import type { TestNode } from "../world/test-node.js";
import { checkIncrements } from "./ledger-check.js";
import { checkLiveQueries } from "./live-queries.js";
import { checkQuestion } from "./query-check.js";

/** Returns rows as they are read through the party's schema. */
export const declaredRows = ({ schemaVersion }: Party, rows: Rows): Rows =>
  schemaVersion === 1 ? rows.map(inFirstVersion) : rows;

/** Runs the checks of one node or tablet that hold at all times. */
export const inspectParty = async (run: RunContext, party: Party): Promise<void> => {
  const rows = declaredRows(party, await party.rows());
  for (const row of rows) checkIncrements(run, row, party);
  if (party instanceof Tablet) {
    await checkTabletFiles(party, rows);
    await checkRejectedFiles(party);
    await checkForeignFiles(party);
  } else {
    const expected = rows.map(withPlaceholders);
    checkRows(await readRows(party.kinds), expected, "the kinds differ from the list of entries", party.name);
    const foreign = rows.find((row) => !mayRead(party.rights, row));
    check(!foreign, "a site holds a foreign entry", () => `${party.name}: ${describeRow(foreign)}`);
    await checkNodeFiles(party, rows);
  }
  await checkQuestion(party.kinds, rows, randomQuestion(run), party.name);
  await checkLiveQueries(run, party, rows);
};

const hasContentOf = (name: unknown, bytes: Uint8Array): boolean =>
  typeof name === "string" && Buffer.from(bytes).equals(fileBytesOf(name));

const checkNodeFiles = async ({ kinds, name }: Party, rows: Rows): Promise<void> => {
  for (const { fields, uuid } of rows.filter((row) => row.fields.image)) {
    const file = (await kinds.photo.get(uuid))?.attributes.image as { readonly bytes: Uint8Array };
    check(hasContentOf(fields.image, file.bytes), "a file has changed", () => `${fields.image} on ${name}`);
  }
};

/**
 * A file that is not on the device comes from the server, which may have a newer file, or none that the user may read.
 */
const checkTabletFiles = async (tablet: Tablet, rows: Rows): Promise<void> => {
  const { kinds, name, rights, server } = tablet;
  const isBehind = tablet.isUpToDate && !(await server.covers(tablet.serverToken));
  for (const { fields, uuid } of rows.filter(({ kind }) => kind === "photo")) {
    const served = findRow(await server.rows(), uuid);
    let isServed = mayRead(rights, served) && served?.fields.image === fields.image && tablet.isUpToDate;
    const file = await kinds.photo.getFile(uuid, "image").catch((error: { code?: string }) => {
      // A node that has fallen behind asks the client to try again after its next sync.
      isServed &&= !(isBehind && error.code === "server_busy");
      if (isServed) throw error;
    });
    const bytes = file && new Uint8Array(await file.arrayBuffer());
    const candidates = fields.image ? [fields.image, served?.fields.image] : [];
    const isRight = bytes ? candidates.some((one) => hasContentOf(one, bytes)) : !(isServed && fields.image);
    check(isRight, "a tablet returns the wrong file", () => `${fields.image} of ${uuid} on ${name}`);
  }
};

const checkRejectedFiles = async ({ db, name }: Tablet): Promise<void> => {
  const items = db.status().rejected.filter(({ mayHaveBeenApplied }) => !mayHaveBeenApplied);
  for (const { changes } of items.flatMap(({ code, writes }) => (code === "file_lost" ? [] : writes))) {
    const image = changes.image as { readonly name: string; readonly sha256: string } | undefined;
    if (image === undefined) continue;
    const bytes = await (await db.getRejectedFile(image))?.arrayBuffer();
    const isIntact = bytes && hasContentOf(image.name, new Uint8Array(bytes));
    check(isIntact, "a rejected file is lost", () => `${image.name} on ${name}`);
  }
};

const checkForeignFiles = async ({ name, rights, server }: Tablet): Promise<void> => {
  const foreign = (await server.rows()).find((row) => row.fields.image && !mayRead(rights, row));
  if (foreign === undefined) return;
  const status = await statusOfDownload(server, foreign.uuid, name);
  check(status !== 200, "a user can download a foreign file", () => `${name} from ${server.name}: ${foreign.uuid}`);
};

const statusOfDownload = async (node: TestNode, uuid: string, user: string): Promise<number> => {
  const url = new URL(`http://localhost/sync?entry=${uuid}&file=image`);
  return (await sendRequest(node, { url, method: "GET", headers: {}, body: undefined, sync: undefined }, user)).status;
};
