import { packagesOf } from "../against/built-checkout.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { copyOfFilled } from "../turns/filled-directory.js";
import { CONTESTANT_OPTIONS, type Contestant } from "../turns/take-turns.js";
import type { WorkName } from "./concordat-shop.js";
import type { ShopSetup } from "./shop-data.js";
import type { SqlWorkName } from "./sql-shop.js";

/** Starts a new process for one work, with its own copy of a filled database. */
export type ShopSystem<Name> = (work: Name) => Promise<Contestant>;

/** @param version a commit or a built checkout. The default is this checkout. */
export const concordatShop = async (setup: ShopSetup, version?: string): Promise<ShopSystem<WorkName>> => {
  const packages = version === undefined ? undefined : packagesOf(version);
  const start = () => startSubject("concordat-shop", CONTESTANT_OPTIONS, packages);
  const filled = temporaryDirectory("shop");
  await start().fill(filled, setup).finally(endSubjects);
  return async (work) => {
    const subject = start();
    await subject.open(work, copyOfFilled(filled), setup);
    return subject;
  };
};

/** @param powerSync the folder in which PowerSync is installed. The default is plain SQLite. */
export const sqlShop = async (powerSync?: string): Promise<ShopSystem<SqlWorkName>> => {
  const start = () => startSubject("sql-shop", CONTESTANT_OPTIONS);
  const filled = temporaryDirectory("shop");
  await start().fill(filled, powerSync).finally(endSubjects);
  return async (work) => {
    const subject = start();
    await subject.open(work, copyOfFilled(filled), powerSync);
    return subject;
  };
};
