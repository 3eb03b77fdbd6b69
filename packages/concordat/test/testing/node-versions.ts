import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

export interface NodeVersion {
  readonly name: string;
  /** The directory that contains the `node` binary. */
  readonly directory: string;
}

const installed = (major: number): NodeVersion[] => {
  const platform = `${process.platform}-${process.arch}`;
  const directory = fileURLToPath(
    new URL(`../../../../scripts/node-versions/node_modules/node-${major}-${platform}/bin`, import.meta.url),
  );
  return existsSync(directory) ? [{ name: `Node ${major}`, directory }] : [];
};

/**
 * The Node.js versions to test: the current version and, in a campaign, the versions installed from npm for
 * this platform.
 */
export const NODE_VERSIONS: readonly NodeVersion[] = [
  { name: `Node ${process.versions.node.split(".")[0]}`, directory: dirname(process.execPath) },
  ...(process.env.CONCORDAT_NODE_VERSIONS === "all" ? [22, 24].flatMap(installed) : []),
];
