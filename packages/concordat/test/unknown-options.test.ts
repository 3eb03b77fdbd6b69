// Walks every function that the package exports, and every method of the objects that those functions return. Each one
// must either reject an unknown option, or be listed as taking no options.
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { importUpload } from "@concordat/import";
import { importFile } from "@concordat/import/file";
import { afterAll, describe, expect, it } from "vitest";
import * as archive from "../src/archive.js";
import * as clientConformance from "../src/client/conformance.js";
import * as client from "../src/client/index.js";
import * as sqlite from "../src/client/sqlite.js";
import * as http from "../src/http.js";
import * as library from "../src/index.js";
import * as parts from "../src/parts.js";
import * as postgres from "../src/postgres.js";

// The type check must not follow this import, because React's types would hide the DOM types of Playwright.
const react: object = await import("../src/client/react.js" as string);

/** An option that no call has. */
const UNKNOWN = { colour: "red" };

const withUnknown = (options: object = {}): object => ({ ...options, ...UNKNOWN });

const directory = mkdtempSync(join(tmpdir(), "options-"));
const kinds = library.defineKinds({
  note: { area: { type: "string", index: true }, text: { type: "string", unique: true }, size: { type: "integer" } },
});
const db = await library.openReplica({ storage: library.memoryStorage(), kinds, history: true });
const served = await library.serve(db, { directory });
const clientOptions = { url: "http://127.0.0.1/sync", user: "ann", kinds, storage: client.memoryClientStorage() };
const device = await client.openClient({ ...clientOptions, autoSync: false });
const uuid = await db.kinds.note.create({ text: "Tea" });
const deviceUuid = await device.kinds.note.create({ area: "north" });
const identityOptions = { origin: "repl://localhost:1", nowMs: Date.now(), randomBytes };
const identity = parts.createIdentity(identityOptions);
const bridgeOptions = { pool: { connect: () => expect.unreachable() }, published: [], tables: {} };

afterAll(async () => {
  await Promise.all([db.close(), device.close()]);
  rmSync(directory, { recursive: true });
});

interface Subject {
  /** Calls `use` with the object whose functions are walked. */
  readonly lend: (use: (subject: object) => unknown) => unknown;
  /** For each function that takes options, arguments that are valid except for one unknown option. */
  readonly calls: Readonly<Record<string, readonly unknown[]>>;
  /** The other functions, separated by white space. It is omitted for a class that also has internal methods. */
  readonly withoutOptions?: string;
}

const KIND_READS = {
  query: [UNKNOWN],
  first: [UNKNOWN],
  totals: [UNKNOWN],
  sum: ["size", UNKNOWN],
  min: ["size", UNKNOWN],
  max: ["size", UNKNOWN],
};
const kindWrites = (id: string) => ({ create: [{}, UNKNOWN], modify: [id, {}, UNKNOWN], delete: [id, UNKNOWN] });
const NODE_KIND = { ...KIND_READS, ...kindWrites(uuid), put: [uuid, {}, UNKNOWN], save: [{ text: "Tea" }, UNKNOWN] };
const LIVE = { live: [UNKNOWN], liveTotals: [UNKNOWN] };

const SUBJECTS: Readonly<Record<string, Subject>> = {
  "the entry points": {
    lend: (use) =>
      use({
        ...{ ...library, ...http, ...postgres, ...archive, ...parts },
        ...{ ...client, ...react, ...sqlite, ...clientConformance, importFile, importUpload },
      }),
    calls: {
      openReplica: [withUnknown({ storage: library.memoryStorage() })],
      sharedReplica: [withUnknown({ directory })],
      restoreStorage: [withUnknown({ storage: library.memoryStorage(), backup: [] })],
      checkBackup: [[], UNKNOWN],
      lmdbStorage: [directory, UNKNOWN],
      serve: [db, withUnknown({ directory })],
      inspect: [db, UNKNOWN],
      defineMergeKind: [withUnknown({ name: "example.com/max" })],
      checkMergeKind: [{}, [], UNKNOWN],
      createApi: [withUnknown({ replica: db, access: "unchecked", version: "1" })],
      createMonitoring: [library.sharedReplica({ directory: join(directory, "monitored") }), UNKNOWN],
      guardApi: [UNKNOWN, new Request("http://127.0.0.1/")],
      createSync: [db, withUnknown({ rightsOf: () => undefined })],
      jwtRights: [UNKNOWN],
      postgresStorage: ["postgres://127.0.0.1/shop", UNKNOWN],
      postgresBridge: [withUnknown(bridgeOptions)],
      parquetArchive: [directory, UNKNOWN],
      createIdentity: [withUnknown(identityOptions)],
      renewIdentity: [identity, withUnknown(identityOptions)],
      loadOrCreateIdentity: [directory, withUnknown(identityOptions)],
      loadOrCreateSuccessor: [directory, identity, withUnknown(identityOptions)],
      channelPair: [UNKNOWN],
      openConversation: [parts.channelPair()[0], UNKNOWN],
      connectTls: [withUnknown({ host: "127.0.0.1" })],
      listenTls: [withUnknown({ host: "127.0.0.1" })],
      openClient: [withUnknown(clientOptions)],
      useLiveQuery: [undefined, [], UNKNOWN],
      importFile: [db, join(directory, "notes.csv"), UNKNOWN],
      importUpload: [{}, new Uint8Array(), UNKNOWN],
    },
    // `useClient` passes its options to `openClient`.
    withoutOptions: `useClient memoryStorage actingAs connect defineKinds isWriterOf parseUuid recoverDiscarded testClock
      isLoopbackName problemOfError problemResponse setActor createToken tokenSha256 adoptSuccessor
      announceSuccessor certificateValidity loadIdentity readCertificate sameCertificate saveIdentity verifySuccessor
      decodeEntry decodeValue encodeEntry encodeValue exchangeHello readStream rejectedWrites indexedDbStorage
      memoryClientStorage subscribe subscribeDraft useDraft sqliteClientStorage checkClientStorage`,
  },
  "a replica": {
    lend: (use) => use(db),
    calls: {
      ...kindWrites(uuid),
      transact: [() => undefined, UNKNOWN],
      get: [uuid, UNKNOWN],
      lookup: [uuid, UNKNOWN],
      resolveConflict: ["id", { action: "dismiss" }, UNKNOWN],
      compareWith: ["repl://other", UNKNOWN],
      waitFor: [db.token(), UNKNOWN],
      addPartner: [withUnknown({ origin: "repl://other" })],
      setPartners: [[withUnknown({ origin: "repl://other" })]],
      reconnectPartner: ["repl://other", UNKNOWN],
      pullFrom: [parts.channelPair()[0], UNKNOWN],
      revert: [{ by: "app" }, UNKNOWN],
      ...Object.fromEntries(
        `list find query explain live changes conflicts verify waitUntilSent adjust refresh backup restore retention
         runRetention compact setHistory history followHistory deletedEntries`
          .split(/\s+/)
          .map((name) => [name, [UNKNOWN]]),
      ),
    },
    withoutOptions: `actingAs announce getMany count entries conflict digest ruv token unsent status pausePartner
      resumePartner setSchema attach accept pullNow renewServerUuid acknowledgeLoss purge close hasSeen isSent`,
  },
  "a kind": {
    lend: (use) => use(db.kinds.note),
    calls: {
      ...NODE_KIND,
      ...LIVE,
      get: [uuid, UNKNOWN],
      history: [uuid, UNKNOWN],
      deletedEntries: [UNKNOWN],
      explain: [UNKNOWN],
      modifyAll: [{ text: "Tea" }, { size: 1 }, UNKNOWN],
      deleteAll: [{ text: "Tea" }, UNKNOWN],
    },
  },
  "a transaction": {
    lend: (use) => db.transact(async (tx) => use(tx)),
    calls: { ...kindWrites(uuid), put: [uuid, {}, UNKNOWN], query: [UNKNOWN] },
    withoutOptions: "get getMany lookup isAt count",
  },
  "a kind in a transaction": {
    lend: (use) => db.transact(async (tx) => use(tx.kinds.note)),
    calls: NODE_KIND,
  },
  "a served replica": {
    lend: (use) => use({ ...served, ...served.members }),
    calls: { setPartners: [[UNKNOWN]], invite: [UNKNOWN], join: ["token", UNKNOWN], setAreas: ["shop", UNKNOWN] },
    withoutOptions: "close list remove expectEvery retire areas promote rename recover approve",
  },
  "a bridge": {
    lend: (use) => use(postgres.postgresBridge(bridgeOptions as never)),
    calls: { run: [db, UNKNOWN] },
    withoutOptions: "catchUp status takeOver archive",
  },
  "a client": { lend: (use) => use(device), calls: { close: [UNKNOWN] } },
  "a client's kind": {
    lend: (use) => use(device.kinds.note),
    calls: { ...KIND_READS, ...kindWrites(deviceUuid), ...LIVE },
  },
};

/** Lists an object's own and inherited functions. Classes are omitted, because only errors are constructed directly. */
const listFunctions = (subject: object): string[] => {
  const names = new Set<string>();
  for (let at = subject; at !== null && at !== Object.prototype; at = Object.getPrototypeOf(at))
    for (const name of Object.getOwnPropertyNames(at)) names.add(name);
  return [...names].filter(
    (name) => /^(?!constructor$)[a-z]/.test(name) && typeof Reflect.get(subject, name) === "function",
  );
};

/** Calls a function. A stream may check its options only when it is read. */
const call = async (subject: object, name: string, args: readonly unknown[]): Promise<void> => {
  const result = Object(await Reflect.apply(Reflect.get(subject, name), subject, args));
  if (Symbol.asyncIterator in result) for await (const _ of result) break;
};

describe.each(Object.entries(SUBJECTS))("%s", (_, { calls, lend, withoutOptions }) => {
  it.runIf(withoutOptions)("has no function that this test does not know", async () => {
    const known = [...Object.keys(calls), ...(withoutOptions ?? "").split(/\s+/)];
    await lend((subject) =>
      expect(
        listFunctions(subject)
          .filter((name) => !known.includes(name))
          .join(" "),
      ).toBe(""),
    );
  });

  it.each(Object.entries(calls))("%s rejects an unknown option", async (name, args) => {
    const calling = async () => lend((subject) => call(subject, name, args));
    await expect(calling()).rejects.toThrow('Unknown option "colour"');
  });
});

it.each<[string, () => unknown]>([
  ["limits", () => library.openReplica({ storage: library.memoryStorage(), limits: UNKNOWN as never })],
  ["chunk", () => library.openReplica({ storage: library.memoryStorage(), chunk: UNKNOWN as never })],
  ["history", () => library.openReplica({ storage: library.memoryStorage(), history: UNKNOWN as never })],
  ["backup", () => library.sharedReplica({ directory, backup: withUnknown({ directory }) as never })],
  [
    "tables",
    () =>
      postgres.postgresBridge({
        ...bridgeOptions,
        tables: { note: withUnknown({ name: "notes", toColumns: () => ({}) }) },
      } as never),
  ],
])("an unknown option inside %s is rejected", async (_, open) => {
  await expect(async () => open()).rejects.toThrow('Unknown option "colour"');
});

it.each<[object, string]>([
  [{ readOnly: true }, 'role: "reader"'],
  [{ requireApproval: true }, '"requiresApproval"?'],
  [{ read: ["all"] }, '"reads"?'],
  [{ role: "read-only" }, "reader, writer, administrator"],
  [{ requiresApproval: "yes" }, "true or false"],
])("an invitation with %j is rejected with a remedy", async (options, remedy) => {
  const rejection = { code: "invalid_argument", message: expect.stringContaining(remedy) };
  await expect(served.members.invite(options)).rejects.toMatchObject(rejection);
});
