import { extraRowsOf } from "../checks/tablet-check.js";
import { predictsReadOnly } from "../model/conflict-model.js";
import { CATALOGUE, mayRead, mayWrite, SHOPS } from "../model/rights.js";
import { findRow, KINDS, type KindName } from "../model/row.js";
import type { Subscriptions } from "../model/subscription-model.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import type { World } from "../world/world.js";
import { syncWithFaults } from "./network-steps.js";
import { editNote, writeFile } from "./write-steps.js";
import { writeTransaction } from "./write-transaction.js";

/** The kinds that a grant sends only on demand. Each list includes the children of its kinds. */
const KINDS_ON_DEMAND: readonly (readonly KindName[])[] = [
  KINDS,
  KINDS,
  ["order", "line", "photo"],
  ["line", "photo"],
  ["photo"],
];

/** Draws the areas that a user receives on demand, and the orders that the user follows. */
export const randomSubscriptions = ({ chance }: RunContext): Subscriptions => ({
  opened: [],
  status: chance.pick([undefined, "open", "open", "paid"]),
  onDemand: { areas: [CATALOGUE, ...SHOPS].filter(() => chance.is(0.5)), kinds: chance.pick(KINDS_ON_DEMAND) },
});

/**
 * Lets a user open and close entries, and sync. Then either the server edits an entry that the user has only through a
 * subscription, or the user writes and closes all entries before those writes are sent.
 */
export const subscribe = async ({ run, tablets }: World): Promise<void> => {
  const { chance, ledger } = run;
  const tablet = chance.pick(tablets);
  const { server } = tablet;
  const isRedrawn = chance.is(0.25);
  const opened = await randomOpened(run, tablet);
  setSubscriptions(run, tablet, { ...(isRedrawn ? randomSubscriptions(run) : tablet.subscriptions), opened });
  // Another grant is a change of rights, which does not wake a long poll.
  if (isRedrawn) server.endLongPolls();
  await syncWithFaults(run, tablet);

  if (chance.is(0.5)) {
    const extra = await extraRowsOf(tablet);
    const row = chance.pickByUuid(extra.filter((one) => mayWrite(server.rights, one)));
    if (row === undefined || predictsReadOnly(ledger, server, row.uuid)) return;
    await editNote(run, server, row);
    return syncWithFaults(run, tablet);
  }
  if (run.has("file")) await writeFile(run, tablet);
  await writeTransaction(run, tablet);
  if (chance.is(0.5)) setSubscriptions(run, tablet, { ...tablet.subscriptions, opened: [] });
};

export const setSubscriptions = (run: RunContext, tablet: Tablet, subscriptions: Subscriptions): void => {
  tablet.subscriptions = subscriptions;
  tablet.isUpToDate = false;
  run.log(() => `${tablet.name} subscribes to ${JSON.stringify(subscriptions)}`);
};

/** Keeps some opened entries, and adds an order that the tablet lacks, any entry of its server, and any other entry. */
const randomOpened = async ({ chance, ledger }: RunContext, tablet: Tablet): Promise<string[]> => {
  const { rights, server, subscriptions } = tablet;
  const [rows, held] = [await server.rows(), await tablet.rows()];
  const lacking = rows.filter((row) => row.kind === "order" && mayRead(rights, row) && !findRow(held, row.uuid));
  const known = [...ledger.entries.keys()].map((uuid) => ({ uuid }));
  const added = [lacking, rows, known].flatMap((some) => chance.pickByUuid(some)?.uuid ?? []);
  return [...subscriptions.opened.filter(() => chance.is(0.7)), ...added];
};
