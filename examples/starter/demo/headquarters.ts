// The process of headquarters in the demonstration.
import { type InspectedReplica, inspect } from "concordat";
import { startHeadquarters } from "../server/headquarters.ts";
import { print } from "../server/log.ts";
import { dayOf, startOfDay } from "../shared/days.ts";
import { SHARED_AREA } from "../shared/kinds.ts";
import { HEADQUARTERS, OWNER_PORT, PAGE_DIRECTORIES, SHOPS, settingsOf, TIME_ZONE } from "./chain.ts";
import { answerCalls } from "./node-process.ts";
import { seedChain } from "./seed.ts";

const { db, members } = await startHeadquarters({
  ...settingsOf("headquarters"),
  origin: HEADQUARTERS,
  port: OWNER_PORT,
  pageDirectory: PAGE_DIRECTORIES.owner,
});
await db.transact(seedChain);

const isMember = (shop: string): boolean => members.list().some(({ origin }) => origin === shop);
const isCut = (shop: string): boolean =>
  db.status().partners.some(({ origin, state }) => origin === shop && state === "paused");

let webUi: InspectedReplica | undefined;

answerCalls({
  invite: async (shop) =>
    isMember(shop) ? "" : members.invite({ name: shop, reads: [SHARED_AREA, shop], writes: [shop] }),
  toggleLink: async (shop) => {
    const wasCut = isCut(shop);
    await (wasCut ? db.resumePartner(shop) : db.pausePartner(shop));
    return wasCut ? "restored" : "cut";
  },
  openWebUi: async () => {
    await webUi?.close();
    webUi = await inspect(db);
    return webUi.url;
  },
});

for (const { code, name } of SHOPS) if (isCut(code)) print(`The link to ${name} is still cut.`);

const where = { status: "paid", changedAt: { gte: startOfDay(dayOf(new Date(), TIME_ZONE), TIME_ZONE) } } as const;
for await (const totals of db.kinds.order.liveTotals({ where, by: "area" })) {
  const counts = totals.map(({ group, count }) => `${count} from ${group.area}`);
  if (counts.length > 0) print(`Paid orders at headquarters today: ${counts.join(", ")}`);
}
