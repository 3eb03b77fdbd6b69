import { openClient } from "./concordat.js";

export const openSession = async ({ issuer, clientId, scope, prompt, kinds, userClaim = "sub", extraQueryParams }) => {
  const auth = new oidc.UserManager({
    authority: issuer,
    client_id: clientId,
    scope,
    extraQueryParams,
    redirect_uri: `${location.origin}/`,
    post_logout_redirect_uri: `${location.origin}/`,
    // Without "login", the issuer's cookie could sign the next person in as the previous user.
    // Without "consent", an issuer may ignore the scope "offline_access", and send no refresh token.
    prompt: prompt ?? "login consent",
    automaticSilentRenew: false,
    requestTimeoutInSeconds: 10,
    userStore: new oidc.WebStorageStateStore({ store: localStorage }),
  });
  if (new URLSearchParams(location.search).has("state"))
    await auth.signinCallback().finally(() => history.replaceState(null, "", "/"));
  const signIn = () => auth.signinRedirect();
  const profile = (await auth.getUser())?.profile;
  if (!profile) return { signIn };

  // Without the lock, two tabs would use the same refresh token, and the issuer would sign both out.
  const exclusively = (work) => navigator.locks.request("token", work);
  const accessToken = ({ refresh }) =>
    exclusively(async () => {
      const saved = await auth.getUser();
      if (saved?.profile.sub !== profile.sub) return undefined;
      if (!refresh && !saved.expired) return saved.access_token;
      const renewed = await auth
        .signinSilent({ silentRequestTimeoutInSeconds: 10 })
        .catch((error) => (error.error === "invalid_grant" ? auth.removeUser() : Promise.reject(error)));
      return renewed?.access_token;
    });
  const db = await openClient({ url: "/sync", user: profile[userClaim], kinds, accessToken });

  const signOut = async () => {
    const idToken = (await auth.getUser())?.id_token;
    await exclusively(async () => {
      // The revocation fails during an outage, which must not prevent the sign-out.
      await auth.revokeTokens(["refresh_token"]).catch(() => undefined);
      await auth.removeUser();
    });
    // Unsent writes stay on the device until their user signs in again.
    await db.close({ erase: true });
    // Reading the issuer's keys shows whether it is reachable, so that the browser does not end up on an error page.
    auth.metadataService.resetSigningKeys();
    await auth.metadataService
      .getSigningKeys()
      .then(() => auth.signoutRedirect({ client_id: clientId, id_token_hint: idToken }))
      // The issuer is unreachable, or has no end_session_endpoint.
      .catch(() => location.reload());
  };
  return { db, profile, signIn, signOut };
};
