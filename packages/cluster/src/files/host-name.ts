import { hostname } from "node:os";
import { parseCallerName } from "@concordat/config";

/** Returns this machine's host name, sanitized so that it is a valid name for an outbound-only node. */
export const hostName = (): string => {
  const name = (hostname().split(".")[0] ?? "")
    .replace(/[^A-Za-z0-9]+/g, "-")
    .replace(/^-|-$/g, "")
    .slice(0, 56);
  return parseCallerName(name).ok ? name.toLowerCase() : "node";
};
