// A demonstration issuer on loopback, in place of your company's identity provider. It asks for no password.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";

const RESOURCE = "urn:till-sync";
const WEEK_SECONDS = 7 * 86_400;

/** @param {string} body */
const pageWith = (body) => `<!doctype html><html lang="en"><title>Sign in</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<style>
  body { max-width: 22rem; margin: 18vh auto; padding: 1rem; font: 1rem/1.5 system-ui; color: #1c2420; background: #f5f3ee }
  h1 { font-size: 1.5rem }
  a { display: flex; justify-content: space-between; margin-top: .75rem; padding: 1rem 1.25rem; border-radius: .75rem }
  a { color: white; background: #17634c; text-decoration: none }
</style>
<main><h1>Demonstration issuer</h1>${body}</main>`;

/**
 * Creates the issuer. It keeps its sessions while it is stopped, and has a new signing key after each start.
 *
 * @param {typeof import("oidc-provider").default} Provider
 * @param {{ url: string, users: { name: string, shop: string, tillUrl: string }[], tokenSeconds: number }} options
 */
export const createIssuer = (Provider, { url, users, tokenSeconds }) => {
  const tillUrls = [...new Set(users.map(({ tillUrl }) => tillUrl))];
  const shopOf = (accountId) => users.find(({ name }) => name === accountId)?.shop;
  const settings = {
    adapter: memoryAdapter(),
    clients: [
      {
        client_id: "till",
        token_endpoint_auth_method: "none",
        id_token_signed_response_alg: "ES256",
        grant_types: ["authorization_code", "refresh_token"],
        redirect_uris: tillUrls,
        post_logout_redirect_uris: tillUrls,
      },
    ],
    clientBasedCORS: (_, origin) => tillUrls.some((tillUrl) => new URL(tillUrl).origin === origin),
    cookies: { keys: [randomUUID()] },
    claims: { openid: ["sub", "shop"] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, shop: shopOf(sub) }) }),
    extraTokenClaims: (_, { accountId }) => ({ shop: shopOf(accountId) }),
    issueRefreshToken: () => true,
    // Signing in at one shop must not sign out the cashier of another shop in the same browser.
    expiresWithSession: () => false,
    renderError: (context, error) => Object.assign(context, { type: "json", body: error }),
    ttl: {
      AccessToken: tokenSeconds,
      IdToken: 600,
      Interaction: 600,
      Grant: WEEK_SECONDS,
      RefreshToken: WEEK_SECONDS,
      Session: WEEK_SECONDS,
    },
    features: {
      devInteractions: { enabled: false },
      // An access token is a JWT only if it is issued for a resource.
      resourceIndicators: {
        defaultResource: () => RESOURCE,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({
          scope: "",
          audience: "till-sync",
          accessTokenFormat: "jwt",
          jwt: { sign: { alg: "ES256" } },
        }),
      },
      rpInitiatedLogout: {
        logoutSource: (context, form) => {
          context.body = pageWith(`${form}<button form="op.logoutForm" name="logout" value="yes">End session</button>`);
        },
      },
    },
  };
  // Earlier keys stay published, because a sign-out presents an ID token that may be older than the restart.
  const keys = [];
  let server;
  return {
    start: async () => {
      keys.unshift(generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ format: "jwk" }));
      const provider = new Provider(url, { ...settings, jwks: { keys } });
      provider.use((context, next) =>
        context.path.startsWith("/interaction/") ? signIn(provider, context, users) : next(),
      );
      server = createServer(provider.callback()).listen(Number(new URL(url).port), "127.0.0.1");
      await once(server, "listening");
    },
    stop: () => new Promise((resolve) => server.close(resolve).closeAllConnections()),
  };
};

/** Lets the visitor choose a user, and then returns to the till. */
const signIn = async (provider, context, users) => {
  const { params } = await provider.interactionDetails(context.req, context.res);
  const staff = users.filter(({ tillUrl }) => tillUrl === params.redirect_uri);
  const accountId = context.query.user;
  if (!staff.some(({ name }) => name === accountId)) {
    const links = staff.map(({ name, shop }) => `<a href="?user=${name}"><b>${name}</b> Shop ${shop}</a>`);
    context.body = pageWith(`<p>Choose a cashier. A real issuer would ask for a password.</p>${links.join("")}`);
    return;
  }
  const grant = new provider.Grant({ accountId, clientId: "till" });
  grant.addOIDCScope("openid");
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  context.redirect(await provider.interactionResult(context.req, context.res, result));
};

/** Returns a store for sessions and refresh tokens that outlives a provider. */
const memoryAdapter = () => {
  const rowsByModel = {};
  return (model) => {
    rowsByModel[model] ??= new Map();
    const rows = rowsByModel[model];
    return {
      upsert: async (id, row) => rows.set(id, row),
      find: async (id) => rows.get(id),
      findByUid: async (uid) => [...rows.values()].find((row) => row.uid === uid),
      consume: async (id) => Object.assign(rows.get(id), { consumed: Math.floor(Date.now() / 1_000) }),
      destroy: async (id) => rows.delete(id),
      revokeByGrantId: async (grantId) => {
        for (const [id, row] of rows) if (row.grantId === grantId) rows.delete(id);
      },
    };
  };
};
