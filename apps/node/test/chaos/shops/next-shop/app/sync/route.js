import { createRoute, login } from "../../shop-node.mjs";

// The build has no issuer.
export const POST = login ? createRoute() : () => Response.error();
