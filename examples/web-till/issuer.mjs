// A demonstration issuer on loopback, in place of your company's identity provider. It asks for no password.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const SHOP_BY_USER = new Map([
  ["ann", "7"],
  ["bob", "7"],
  ["cleo", "8"],
]);
const RESOURCE = "urn:till-sync";
const WEEK_SECONDS = 7 * 86_400;

/** @param {string} body */
const pageWith = (body) => `<!doctype html><html lang="en"><title>Issuer</title><h1>Demonstration issuer</h1>${body}`;

/**
 * Creates the issuer. It keeps its sessions while it is stopped, and has a new signing key after each start.
 *
 * @param {{ url: string, tillUrl: string, tokenSeconds: number, shopByUser?: Map<string, string> }} options
 */
export const createIssuer = ({ url, tillUrl, tokenSeconds, shopByUser = SHOP_BY_USER }) => {
  const settings = {
    adapter: memoryAdapter(),
    clients: [
      {
        client_id: "till",
        token_endpoint_auth_method: "none",
        id_token_signed_response_alg: "ES256",
        grant_types: ["authorization_code", "refresh_token"],
        redirect_uris: [tillUrl],
        post_logout_redirect_uris: [tillUrl],
      },
    ],
    clientBasedCORS: (_, origin) => origin === new URL(tillUrl).origin,
    cookies: { keys: [randomUUID()] },
    claims: { openid: ["sub", "shop"] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, shop: shopByUser.get(sub) }) }),
    extraTokenClaims: (_, { accountId }) => ({ shop: shopByUser.get(accountId) }),
    issueRefreshToken: () => true,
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
        context.path.startsWith("/interaction/") ? signIn(provider, context, shopByUser) : next(),
      );
      server = createServer(provider.callback()).listen(Number(new URL(url).port), "127.0.0.1");
      await once(server, "listening");
    },
    stop: () => new Promise((resolve) => server.close(resolve).closeAllConnections()),
  };
};

/** Lets the visitor choose a user, and then returns to the till. */
const signIn = async (provider, context, shopByUser) => {
  const accountId = context.query.user;
  if (!shopByUser.has(accountId)) {
    const links = [...shopByUser].map(
      ([user, shop]) => `<p><a href="?user=${user}">${user}</a> works in shop ${shop}.`,
    );
    context.body = pageWith(links.join(""));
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
