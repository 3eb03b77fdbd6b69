import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ServeOptions } from "@concordat/concordat";
import { expect } from "vitest";
import { Random } from "../fuzz/random.js";
import { currentDatabaseIn, usedLength } from "./file-damage.js";
import type { Content, NodeProcess } from "./node-process.js";

/** The role of the damaged node. The partner of a sole hub is a site, and every other partner is a full node. */
export const ROLES = ["site", "member", "founder", "sole hub"] as const;
export type Role = (typeof ROLES)[number];

export type Side = "victim" | "partner";

/** The two processes of a campaign, and their ports. */
export interface Machines extends Readonly<Record<Side, NodeProcess>> {
  readonly ports: Readonly<Record<Side, number>>;
}

/** The files of two stopped nodes, which each trial copies. */
export interface PreparedCluster {
  readonly role: Role;
  readonly directory: string;
  /** Covers the victim's unsent writes. */
  readonly token: string;
}

const ordersFrom = (first: number, count: number): Content => {
  const random = new Random(first);
  const hex = (bytes: number): string => Buffer.from(random.bytes(bytes)).toString("hex");
  const orders = Array.from({ length: count }, (_, at) => [
    `${hex(4)}-0000-4000-8000-${hex(6)}`,
    // A few orders are large enough for overflow pages.
    { area: "north", customer: `c${at % 5}`, amount: `${first + at}.00`, note: hex(at % 50 === 25 ? 3_000 : 60) },
  ]);
  return Object.fromEntries(orders);
};

export const REPLICATED = ordersFrom(1_000, 100);
const UNSENT_IN_FILE = ordersFrom(2_000, 85);
const UNSENT_IN_LOG = ordersFrom(3_000, 15);

/** An entry with a counter. The victim has one replicated sale, one unsent sale in its file, and one in its log. */
export const PRODUCT = "80000000-0000-4000-8000-000000000000";

export const EVERYTHING: Content = {
  ...REPLICATED,
  ...UNSENT_IN_FILE,
  ...UNSENT_IN_LOG,
  [PRODUCT]: { area: "north", sold: 3 },
};

/** Returns the sides in the order in which they joined the cluster. */
const sidesOf = (role: Role): readonly [Side, Side] =>
  role === "founder" || role === "sole hub" ? ["victim", "partner"] : ["partner", "victim"];

const isSite = (role: Role, side: Side): boolean => role === (side === "victim" ? "site" : "sole hub");

export const serveOptions = ({ ports }: Machines, role: Role, directory: string, side: Side): ServeOptions => ({
  directory: join(directory, side),
  origin: isSite(role, side) ? undefined : `repl://127.0.0.1:${ports[side]}`,
});

export const prepareCluster = async (machines: Machines, role: Role, directory: string): Promise<PreparedCluster> => {
  const { victim, partner } = machines;
  const [founder, joiner] = sidesOf(role);
  const open = (side: Side) => machines[side].call("open", join(directory, side));
  for (const side of [founder, joiner]) {
    await open(side);
    await machines[side].call("serve", serveOptions(machines, role, directory, side));
  }
  await machines[founder].call("create", { ...REPLICATED, [PRODUCT]: { area: "north" } });
  const rights = isSite(role, joiner) ? { name: "north", reads: ["north"], writes: ["north"] } : {};
  await machines[joiner].call("join", await machines[founder].call("invite", rights));
  await victim.call("sell", PRODUCT);
  await expect.poll(async () => (await partner.call("get", [PRODUCT]))[PRODUCT]?.sold).toBe(1);
  await partner.call("close");

  for (const orders of [UNSENT_IN_FILE, UNSENT_IN_LOG]) {
    await victim.call("close");
    await open("victim");
    await victim.call("sell", PRODUCT);
    await victim.call("create", orders);
  }
  const token = await victim.call("token");
  await expect.poll(() => isLogEndRecorded(join(directory, "victim"))).toBe(true);
  // A clean stop would remove the log.
  await victim.kill();
  return { role, directory, token };
};

/** Until the end of the log is recorded, damage to the last record looks like a write that was never acknowledged. */
const isLogEndRecorded = (directory: string): boolean => {
  const log = join(directory, `${currentDatabaseIn(directory)}.journal`);
  return readFileSync(`${log}-end`).readDoubleLE(16) >= usedLength(readFileSync(log));
};
