import type { HeadquartersSettings } from "./headquarters.ts";
import type { ShopSettings } from "./shop.ts";

/** Reads the settings of a real machine, which .env.example describes. */
export const parseSettings = (env: NodeJS.ProcessEnv): ShopSettings | HeadquartersSettings => {
  const required = (name: string): string => {
    if (!env[name]) throw new Error(`${name} is not set. See .env.example, or try the chain with "npm run dev".`);
    return env[name];
  };
  const common = {
    dataDirectory: required("DATA_DIR"),
    backupDirectory: required("BACKUP_DIR"),
    issuer: parseIssuer(required("VITE_ISSUER")),
    audience: required("AUDIENCE"),
    port: Number(env.PORT ?? 8080),
  };
  if (Boolean(env.SHOP) === Boolean(env.ORIGIN))
    throw new Error("This machine's role is unclear. Set either ORIGIN for headquarters, or SHOP for a shop.");
  if (env.SHOP) return { ...common, shop: env.SHOP, joinToken: env.JOIN_TOKEN, pageDirectory: "dist/till" };
  return {
    ...common,
    origin: required("ORIGIN"),
    backupRecipient: required("BACKUP_RECIPIENT"),
    pageDirectory: "dist/owner",
  };
};

/** Rejects the demonstration issuer, which asks for no password. That issuer's name always starts with `http:`. */
const parseIssuer = (issuer: string): string => {
  if (issuer.startsWith("https://")) return issuer;
  throw new Error(
    `VITE_ISSUER must use HTTPS, but is "${issuer}". The demonstration issuer lets anybody in, so use your own provider.`,
  );
};
