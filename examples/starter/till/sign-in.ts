// A manager signs a tablet in once, with the account of a till. All cashiers share the till's store and its queue.
import { type Client, openClient } from "concordat/client";
import type { User } from "oidc-client-ts";
import { type Kinds, kinds } from "../shared/kinds.ts";
import { findUncountedDay, releaseTablet } from "../shared/tablets.ts";
import { Login } from "../ui/login.ts";

export interface Tablet {
  /** The copy of the shop's data on this device. Its reads and writes never wait for the network. */
  readonly db: Client<Kinds>;
  /** The code of the till that the tablet is signed in as. */
  readonly code: string;
}

export const login = new Login(localStorage);

/** Opens the tablet's data, or returns nothing if the tablet is not signed in. */
export const openTablet = async (): Promise<Tablet | undefined> => {
  const code = (await login.resume(checkAccount))?.profile.till;
  if (typeof code !== "string") return undefined;
  // The node that serves this page is the device's home node. A second node could apply a sale a second time.
  const accessToken = (options: { refresh: boolean }) => login.getToken(options);
  const db = await openClient({ url: "/sync", user: code, kinds, accessToken });
  return { db, code };
};

/** Revokes the till's token, and erases the shop's data from the tablet. */
export const signOut = async ({ db, code }: Tablet): Promise<void> => {
  const { unsent, rejected } = db.status();
  if (unsent + rejected.length > 0)
    throw new Error("Some sales exist only on this tablet. Let the till send them, and review the rejected ones.");
  const shop = (await db.kinds.till.first({ where: { code } }))?.attributes.area;
  if (shop) await leaveShop(db, { shop, till: code });
  await login.signOut(() => db.close({ erase: true }));
};

/** Tells headquarters that this tablet has stopped trading. Otherwise, the owner has to write the tablet off. */
const leaveShop = async (db: Client<Kinds>, till: { shop: string; till: string }): Promise<void> => {
  const sync = () =>
    db.sync().then(
      () => true,
      (cause) => {
        if (cause.code === "unauthorized") return false;
        throw new Error("The shop's computer cannot be reached. Sign out when the till is online again.", { cause });
      },
    );
  if (await sync()) {
    await db.transact((tx) => releaseTablet(tx, till));
    await sync();
    return;
  }
  // A till that is rejected in spite of a valid sign-in has been locked or retired, and can never send a cash-up.
  const isExpired = !(await login.getToken().catch(() => undefined));
  const day = isExpired && (await findUncountedDay(db, till));
  if (day)
    throw new Error(
      `This till has receipts on ${day}, and its sign-in has expired. Sign it in again, and cash up first.`,
    );
};

const checkAccount = ({ profile: { till }, refresh_token: refreshToken }: User, previous: User | null): void => {
  if (typeof till !== "string")
    throw new Error('This account has no claim "till" in its ID token. Sign in with the account of a till.');
  if (!refreshToken)
    throw new Error('The issuer has sent no refresh token, so syncing would soon stop. Allow "offline_access" there.');
  // Another till would have another store, which would hide the unsent sales of this till.
  const current = previous?.profile.till ?? till;
  if (till !== current)
    throw new Error(`This tablet is the till "${current}", not "${till}". To change that, sign the till out first.`);
};
