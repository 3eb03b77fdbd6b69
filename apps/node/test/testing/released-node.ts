import { readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import type { Conflict } from "@concordat/replica";
import { onTestFinished } from "vitest";
import { unpackFolder } from "../released/folder-archive.js";
import type { MadeDatabase } from "../released/make-database.js";
import { type ShownConflict, type ShownEntry, withOneEntryPerUuid } from "../released/one-entry.js";
import { withoutMessage } from "../released/shown-node.js";
import { advanceClock } from "./clock-shift.js";
import { freePort } from "./free-port.js";
import { TestNode } from "./node.js";
import { adoptNode } from "./nodes.js";

const folderOf = (release: string): URL => new URL(`../released/${release}/`, import.meta.url);

/** The output that a released version produced for its own data. */
export interface Shown {
  /**
   * The time at which the output was recorded. With the clock set to this time, the certificates are valid and no
   * further data is purged.
   */
  readonly shownAt: string;
  readonly made: MadeDatabase;
  readonly node: {
    readonly digest: { readonly sha256: string };
    readonly entries: readonly EntryJson[];
    readonly conflicts: readonly ShownConflict[];
  };
  readonly files: Readonly<Record<string, unknown>>;
  readonly content: {
    readonly entries: readonly (ShownEntry & { readonly version: string })[];
    readonly conflicts: readonly ShownConflict[];
  };
}

/** Removes the messages of schema violations from parsed JSON, because later versions may reword them. */
const withoutWording = (key: string, value: unknown): unknown =>
  key === "violations" && Array.isArray(value) ? value.map(withoutMessage) : value;

/** The reference conflict of each fixture now lists the action that restores its target. */
const withBringBack = (value: unknown): unknown => {
  const { kind, resolutions } = (value ?? {}) as Partial<Conflict>;
  return kind === "reference" && resolutions
    ? { ...(value as object), resolutions: [...new Set([...resolutions, "bring-back"])] }
    : value;
};

/** The duplicate name of each fixture is no longer hidden. Only an export still repeats it in `hiddenValues`. */
const withVisibleDuplicate = (value: unknown): unknown => {
  // The first releases did not return the hidden value.
  const { hidden, hiddenValues = { name: "same" }, ...entry } = (value ?? {}) as Partial<EntryJson>;
  if (hidden?.join() !== "name") return value;
  const attributes = { ...entry.attributes, ...hiddenValues };
  const isExported = !("version" in entry);
  return { ...entry, attributes, ...(isExported ? { hiddenValues } : { hidden: [] }) };
};

/** Reads a release's recorded output, converted to the form that this version returns. */
export const readShown = (release: string): Shown => {
  const shown: Shown = JSON.parse(readFileSync(new URL("shown.json", folderOf(release)), "utf8"), (key, value) =>
    withVisibleDuplicate(withBringBack(withoutWording(key, value))),
  );
  return { ...shown, node: withOneEntryPerUuid(shown.node), content: withOneEntryPerUuid(shown.content) };
};

export const unpackReleased = async (release: string, name: string): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  unpackFolder(new URL(`${name}.br`, folderOf(release)), directory);
  return directory;
};

/** A time shortly after the last write to each fixture that records no time of its own. */
const SOON_AFTER_RECORDING = "2026-01-01T01:00:00Z";

/** Unpacks a fixture that records no time of its own, and sets the clock to match. Both last until the test ends. */
export const useReleasedFolder = async (release: string, name: string): Promise<string> => {
  advanceClock(Date.parse(SOON_AFTER_RECORDING) - Date.now());
  const directory = await unpackReleased(release, name);
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
};

/** Like `useReleasedFolder`, but for the directory of a daemon. The node is not started. */
export const useReleasedNode = async (release: string, name: string): Promise<TestNode> => {
  advanceClock(Date.parse(SOON_AFTER_RECORDING) - Date.now());
  return adoptNode((await openReleasedNode(release, name)).node);
};

/** The ports in the stored configurations, for replication and the data API. */
const PORTS = { replication: "8444", api: "8446" };

/** Creates a node from a release's files, with new ports. */
export const openReleasedNode = async (
  release: string,
  name: string,
): Promise<{ readonly node: TestNode; readonly apiPort: number }> => {
  const port = await freePort();
  const apiPort = await freePort();
  const node = TestNode.inDirectory(await unpackReleased(release, name), port);
  await node.editConfig((text) =>
    text.replaceAll(`:${PORTS.replication}"`, `:${port}"`).replaceAll(`:${PORTS.api}"`, `:${apiPort}"`),
  );
  return { node, apiPort };
};
