import Provider from "oidc-provider";
import { createIssuer as createDemonstrationIssuer } from "../starter/demo/issuer.mjs";

const SHOP_BY_USER = new Map([
  ["ann", "7"],
  ["bob", "7"],
  ["cleo", "8"],
]);

/**
 * Creates the starter's demonstration issuer with this example's users.
 *
 * @param {{ url: string, tillUrl: string, tokenSeconds: number, shopByUser?: Map<string, string> }} options
 */
export const createIssuer = ({ tillUrl, shopByUser = SHOP_BY_USER, ...options }) => {
  const accounts = [...shopByUser].map(([name, shop]) => ({ name, claims: { shop }, pageUrl: tillUrl }));
  return createDemonstrationIssuer(Provider, { ...options, accounts });
};
