// The work that is in progress on a team's node while an operator restores, refreshes or compacts that node.

import { check } from "../model/violation.js";
import { NO_CHANGES } from "../model/write.js";
import { codeOf } from "../steps/write-transaction.js";
import { fileBytesOf } from "../world/conversions.js";
import type { RunContext } from "../world/run-context.js";
import { PART } from "../world/schema.js";
import type { Tablet } from "../world/tablet.js";
import { turns } from "../world/test-clock.js";
import { USER_HEADER } from "../world/test-node.js";
import type { Team } from "./team.js";
import { DISPATCHER } from "./team-work.js";

/** Enough batches to outlast an operator's action on a slow disk. */
const PART_COUNT = 6;

/** Continues a piece of work after the operator's action, and checks its result. */
export type Finish = () => Promise<void>;

/**
 * Starts an upload, and holds back its body. The file belongs to a job that the user has just created, so the upload
 * depends on no other device.
 */
export const startUpload = async (run: RunContext, team: Team, tablet: Tablet, job: string): Promise<Finish> => {
  let [isReading, release] = [false, (): void => undefined];
  const arrival = new Promise<void>((resolve) => {
    release = resolve;
  });
  tablet.network.delayUpload = () => {
    isReading = true;
    return arrival;
  };
  await team.work.writeFile(tablet, { ...NO_CHANGES, uuid: job });
  team.connections.connect(tablet);
  await team.connections.catchUp(() => isReading);
  check(isReading, "an upload does not start", () => tablet.name);
  run.log(() => `${team.nameOf(tablet)} is uploading a file to ${job}`);
  run.events.add("team: open uploads");
  return async () => {
    tablet.network.delayUpload = undefined;
    release();
  };
};

/** Lets a new device download its first page, and holds back the requests for the other pages. */
export const startPagedDownload = async (run: RunContext, team: Team): Promise<Finish> => {
  const tablet = Object.assign(team.createTablet("kim"), { autoSync: false });
  const { connections, watcher } = team;
  tablet.network.pageBytes = 1;
  await tablet.open();
  watcher.onResponse = (receiver, { more }) => {
    if (receiver !== tablet || more === undefined) return;
    run.log(() => "a new tablet is downloading its pages");
    run.events.add("team: open downloads of pages");
    void tablet.network.suspend();
    isPaused = true;
  };
  let isPaused = false;
  tablet.network.resume([]);
  const download = tablet.db.sync().catch((error: unknown) => error);
  await connections.catchUp(() => isPaused);
  watcher.onResponse = undefined;
  return async () => {
    tablet.network.pageBytes = undefined;
    tablet.network.resume([]);
    const failure = await connections.waitFor(download);
    if (failure !== undefined && codeOf(failure) !== "server_busy") throw failure;
    check(await team.sync(tablet), "a download does not end", () => tablet.name);
    await team.checkCopy(tablet);
    await tablet.close();
  };
};

/** Requests a job's file, and reads the response only afterwards. */
export const startFileDownload = async (run: RunContext, team: Team): Promise<Finish> => {
  const job = (await team.read()).find(({ fields }) => fields.image !== undefined);
  if (job === undefined) return async () => undefined;
  const url = `http://localhost/sync?entry=${job.uuid}&file=image`;
  const response = await team.node.route(new Request(url, { headers: { [USER_HEADER]: DISPATCHER } }));
  run.events.add("team: open downloads of files");
  return async () => {
    const bytes = Buffer.from(await response.arrayBuffer());
    check(bytes.equals(fileBytesOf(String(job.fields.image))), "a file has other bytes", () => job.uuid);
  };
};

/** Creates the entries for `duringBatchedJob`, and returns the tag that they share. */
export const createParts = async (run: RunContext, { node, work }: Team): Promise<string> => {
  const tag = `lot ${run.step}`;
  await node.transact(async (kinds) => {
    for (let count = 0; count < PART_COUNT; count += 1) await kinds[PART].create({ area: work.areas[0], tags: [tag] });
  });
  return tag;
};

/**
 * Lets an operator act between two batches of a `modifyAll`. The call must never succeed with only a part of its
 * writes, and may fail only if the action discards writes.
 */
export const duringBatchedJob = async (
  run: RunContext,
  { node }: Team,
  {
    act,
    isDiscarding,
    tag,
  }: { readonly act: () => Promise<unknown>; readonly isDiscarding: boolean; readonly tag: string },
): Promise<void> => {
  const [where, marker] = [{ tags: tag }, run.nextMarker()];
  let [isRunning, wasInterrupted] = [true, false];
  const failure = await node.disk.slowDown(async () => {
    const token = node.db.token();
    const job = node.kinds[PART]
      .modifyAll(where, { labels: { set: { lot: marker } } }, { batchSize: 1 })
      .then(() => undefined, codeOf)
      .finally(() => {
        isRunning = false;
      });
    while (isRunning && node.db.token() === token) await turns(1);
    await act();
    wasInterrupted = isRunning;
    return job;
  });
  const { entries } = await node.kinds[PART].query({ where });
  const count = entries.filter(({ attributes }) => Object(attributes.labels).lot === marker).length;
  const describe = (): string => `${count} of ${PART_COUNT} entries are changed, and the error is ${failure}`;
  run.log(() => `a batched job has been running meanwhile: ${describe()}`);
  if (wasInterrupted || failure) run.events.add(`team: open batched jobs that ${failure ? "stop" : "continue"}`);
  if (failure) check(isDiscarding && failure === "database_replaced", "a batched job fails", describe);
  else check(count === PART_COUNT || (isDiscarding && count === 0), "a batched job hides its lost writes", describe);
};
