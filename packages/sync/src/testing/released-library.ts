import { loadRelease } from "../../../../apps/node/test/released/released-bundle.js";
import { CURRENT, type Library } from "./sync-world.js";

/** The clients that a node must serve. A cached page of version 2.0.0 follows the documented protocol. */
export const CLIENT_VERSIONS = ["current", "2.0.0"] as const;

export type ClientVersion = (typeof CLIENT_VERSIONS)[number];

/** Returns the client of a version. The default is version 2.0.0. */
export const loadClient = async (version: ClientVersion = "2.0.0"): Promise<Library> =>
  version === "current" ? CURRENT : (await loadRelease<{ readonly client: Library }>()).client;
