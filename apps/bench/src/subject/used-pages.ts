import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

type PageCounts = Readonly<Record<"pageSize" | "treeBranchPageCount" | "treeLeafPageCount" | "overflowPages", number>>;

/** Returns the total size in bytes of the pages that contain rows, in the largest LMDB file of a closed database. */
export const usedPageBytesIn = async (directory: string): Promise<number> => {
  const paths = readdirSync(directory, { recursive: true }).map((name) => join(directory, String(name)));
  const files = paths.filter((path) => path.endsWith(".mdb"));
  const largest = files.reduce((one, other) => (statSync(other).size > statSync(one).size ? other : one));
  const environment = (await import("lmdb")).open(largest, { noSubdir: true, readOnly: true });
  const { pageSize, treeBranchPageCount, treeLeafPageCount, overflowPages } = environment.getStats() as PageCounts;
  await environment.close();
  return (treeBranchPageCount + treeLeafPageCount + overflowPages) * pageSize;
};
