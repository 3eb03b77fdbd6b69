import type { Uuid } from "@concordat/concordat";
import { expect } from "vitest";
import type { Order } from "./audit.js";
import type { Node } from "./cluster.js";
import type { TradingDay } from "./trading-day.js";

interface OrderRow {
  readonly uuid: Uuid;
  readonly note: number;
  readonly remark: number;
  readonly paid: number | null;
  readonly tags: readonly number[] | null;
  readonly status: string;
  readonly lineCount: number;
}

interface Rejected {
  /** The order that the entry belongs to. */
  readonly order: Uuid;
  readonly error: string;
}

/**
 * Ends all faults, and waits until each order is right in SQL or has a reason to be reported. Then it follows the
 * printed remedies, after which both sides must agree.
 */
export const settle = async (day: TradingDay): Promise<void> => {
  const { cluster, company } = day;
  await expectNoBreach(day);
  await company.endTransactions();
  await company.query("delete from invoices; update customers set active = true");
  await day.reconnect();
  // A takeover starts a full comparison, which could hide an entry that the bridge has missed.
  const hasRule = Boolean(cluster.hub.status().retention?.length);
  if (hasRule) await day.takeOver(cluster.hub);

  await untilAgreed(day, async () => {
    const reported = new Set((await readRejected(day)).map(({ order }) => order));
    const overtaken = await listOvertaken(day);
    const isExcused = ({ area, isOld, mayBeLost, uuid }: Order): boolean =>
      reported.has(uuid) && (isOld || !!mayBeLost || (area === "web" && (day.hasLostResponses || overtaken.has(uuid))));
    const others = [...day.orders.values()].filter((order) => !isExcused(order));
    const alarms = others.filter(({ uuid }) => reported.has(uuid)).map(({ area, uuid }) => `reported: ${area} ${uuid}`);
    return [...alarms, ...(await compareOrders(day, others))];
  });
  await expectNoBreach(day);

  await untilAgreed(day, async () => {
    const remedies = (await readRejected(day)).flatMap(({ error, order }) => {
      const decision = day.orders.get(order)?.isOld ? "keep" : "follow";
      return new RegExp(`select [^;]*'${decision}'\\);`).exec(error)?.[0] ?? [];
    });
    for (const remedy of new Set(remedies)) await company.query(remedy);
    const left = await company.query<{ error: string }>("select error from bridge_rejected limit 5");
    const orders = await compareOrders(day, [...day.orders.values()]);
    return [...left.map(({ error }) => error), ...orders, ...(await comparePublished(day))];
  });
};

const expectNoBreach = async (day: TradingDay): Promise<void> => {
  await day.judge();
  expect([...day.breaches]).toEqual([]);
};

const untilAgreed = async (day: TradingDay, listDifferences: () => Promise<string[]>): Promise<void> => {
  const { devices, hub, second } = day.cluster;
  const attempt = async (): Promise<string[]> => {
    day.pull();
    const errors = [...(await day.syncDevice(devices[0], false)), ...(await day.syncDevice(devices[1], false))];
    for (const node of [hub, second])
      for (const { id, kind } of (await node.conflicts()).conflicts)
        if (kind === "waiting") await node.resolveConflict(id, { action: "keep-loser" });
    await day.company.query("update bridge_rejected set retry_at = now() where retry_at > now()");
    await day.runBridges();
    const lagging = [...errors, ...(await compareNodes(day))];
    return lagging.length > 0 ? lagging : listDifferences();
  };
  await expect.poll(attempt, { interval: 200 }).toEqual([]);
};

const readRejected = ({ company }: TradingDay): Promise<Rejected[]> =>
  company.query(`select error, case when bridge_rejected.kind = 'line' then (created ->> 'parent')::uuid else uuid end as "order"
    from bridge_rejected left join bridge_rows using (uuid) where rejected_by = 'postgres'`);

const readOrders = async ({ company }: TradingDay): Promise<OrderRow[]> =>
  company.query(
    `select *, (select count(*)::int from lines where order_uuid = orders.uuid) as "lineCount" from orders`,
  );

/**
 * Returns the orders whose note is older on the hub than in SQL, and is named by a conflict or a finding. A device's
 * resend wins such a conflict if the later write returns from the second hub only afterwards.
 */
const listOvertaken = async (day: TradingDay): Promise<Set<Uuid>> => {
  const { hub } = day.cluster;
  const findings = hub.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? [];
  const reports = [...(await hub.conflicts()).conflicts, ...findings];
  const named = new Set(reports.filter(({ attribute }) => attribute === "note").map(({ uuid }) => uuid));
  const overtaken = new Set<Uuid>();
  for (const { note, uuid } of await readOrders(day))
    if (named.has(uuid) && Number((await hub.kinds.order.get(uuid))?.attributes.note) < note) overtaken.add(uuid);
  return overtaken;
};

/** Returns the writers that have yet to exchange orders with the first hub. */
const compareNodes = async ({ cluster: { devices, hub, second, site } }: TradingDay): Promise<string[]> => {
  const list = async (node: Node, area: string | undefined): Promise<string[]> => {
    const { entries } = await node.kinds.order.query({ where: area ? { area } : {} });
    return entries
      .map(({ attributes: { note, paid, remark, tags }, uuid }) => `${uuid} ${note} ${remark} ${paid} ${tags}`)
      .sort();
  };
  const others = [[second], [site, "north"], ...devices.map((device) => [device, "web"])] as [Node, string?][];
  const differences: string[] = [];
  for (const [node, area] of others) {
    const [own, ofHub] = [await list(node, area), await list(hub, area)];
    for (const order of [...own, ...ofHub].filter((one) => own.includes(one) !== ofHub.includes(one)))
      differences.push(`${area ?? "the second hub"} ${own.includes(order) ? "alone has" : "lacks"} ${order}`);
  }
  return differences;
};

const compareOrders = async (day: TradingDay, orders: readonly Order[]): Promise<string[]> => {
  const rows = new Map((await readOrders(day)).map((row) => [row.uuid, row]));
  const differences: string[] = [];
  for (const order of orders) {
    const entry = (await day.cluster.hub.kinds.order.get(order.uuid))?.attributes;
    const row = rows.get(order.uuid);
    // Only a database that has been replaced by an older dump had this expired order.
    if (order.isOld && order.mayBeLost && !entry) continue;
    // A device's write can be rejected, and a hub's write can be lost. Otherwise, the ledger knows the outcome.
    const isCertain = order.area === "north" || (order.area === "office" && !order.mayBeLost);
    const isLive = isCertain ? order.cancellations === order.undeletions : entry !== undefined;
    const expected = isLive
      ? [isCertain ? order.note : entry?.note, entry?.remark ?? 0, order.lineCount, entry?.paid, entry?.tags]
      : undefined;
    const found = row && [row.note, row.remark, row.lineCount, row.paid, row.tags];
    if (String(found) !== String(expected)) differences.push(`${order.area} ${order.uuid}: ${found}, not ${expected}`);
  }
  return differences;
};

/** Compares the prices and the statuses at the site and on a device with the tables. */
const comparePublished = async (day: TradingDay): Promise<string[]> => {
  const { devices, site } = day.cluster;
  const prices = (await day.company.query("table products")).map(({ cents, sku }) => `${sku} ${cents}`);
  const shipped = (await readOrders(day)).filter(({ status }) => status === "shipped").map(({ uuid }) => uuid);
  const differences: string[] = [];
  for (const [area, { kinds }] of Object.entries({ north: site, web: devices[0] as unknown as Node })) {
    const expected = [...prices, ...shipped.filter((uuid) => day.orders.get(uuid)?.area === area)].sort();
    const found = [
      ...(await kinds.product.query()).entries.map(({ attributes: { cents, sku } }) => `${sku} ${cents}`),
      ...(await kinds.status.query()).entries.map(({ attributes }) => attributes.order),
    ].sort();
    if (String(found) !== String(expected)) differences.push(`${area} has ${found}, not ${expected}`);
  }
  return differences;
};
