import { type Client, openClient } from "concordat/client";
import { ErrorResponse, UserManager, WebStorageStateStore } from "oidc-client-ts";
import { createContext, use } from "react";
import { type Kinds, kinds } from "../shared/kinds.ts";
import type { Cashier } from "../shared/orders.ts";

export interface Session {
  /** The cashier's copy of the shop's data, on this device. Its reads and writes never wait for the network. */
  readonly db: Client<Kinds>;
  readonly cashier: Cashier;
}

const auth = new UserManager({
  authority: import.meta.env.VITE_ISSUER,
  client_id: import.meta.env.VITE_CLIENT_ID,
  redirect_uri: `${location.origin}/`,
  // Otherwise the issuer's cookie would sign the next person in as the previous cashier.
  prompt: "login",
  automaticSilentRenew: false,
  requestTimeoutInSeconds: 10,
  userStore: new WebStorageStateStore({ store: localStorage }),
});

export const SessionContext = createContext<Session | undefined>(undefined);

export const useSession = (): Session => {
  const session = use(SessionContext);
  if (!session) throw new Error("Nobody is signed in.");
  return session;
};

/** Opens the data of the cashier who is signed in, if any. */
export const openSession = async (): Promise<Session | undefined> => {
  if (new URLSearchParams(location.search).has("state"))
    await auth.signinCallback().finally(() => history.replaceState(null, "", "/"));
  const profile = (await auth.getUser())?.profile;
  if (!profile) return undefined;
  const { sub: user, name = user, shop } = profile;
  if (typeof shop !== "string") throw new Error(`${name} has no shop. Add the claim "shop" to the ID token.`);

  // Unsent sales exist only on this device, so ask the browser not to evict them.
  void navigator.storage.persist();
  // The node that serves this page is the device's home node. A second node could apply a sale a second time.
  const db = await openClient({ url: "/sync", user, kinds, accessToken: ({ refresh }) => getToken(user, refresh) });
  return { db, cashier: { name, shop } };
};

/** Sends the visitor to the issuer. A cashier who is signed in is signed out first. */
export const signIn = async (current?: Session): Promise<void> => {
  // Signing out while nobody can sign in would close the till.
  auth.metadataService.resetSigningKeys();
  await auth.metadataService.getSigningKeys().catch((cause) => {
    throw new Error("The sign-in service cannot be reached. Try again when the internet is back.", { cause });
  });
  await withTokenLock(() => auth.removeUser());
  // Nothing is erased. The device keeps even confirmed sales, to resend them if the node is restored from a backup.
  await current?.db.close({ signOut: true });
  await auth.signinRedirect();
};

/** Returns the user's access token. If this throws during an outage, the client uses the last token. */
const getToken = (user: string, mustRefresh: boolean) =>
  withTokenLock(async () => {
    const saved = await auth.getUser();
    if (saved?.profile.sub !== user) return undefined;
    if (!mustRefresh && !saved.expired) return saved.access_token;
    try {
      return (await auth.signinSilent())?.access_token;
    } catch (error) {
      if (error instanceof ErrorResponse && error.error === "invalid_grant") return undefined;
      throw error;
    }
  });

/** A refresh token works only once, so two tabs must not use it at the same time. */
const withTokenLock = <T>(work: () => Promise<T>) => navigator.locks.request("token", work);
