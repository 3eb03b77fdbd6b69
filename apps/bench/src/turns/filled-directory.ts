import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { writeCheckState } from "@concordat/storage-lmdb/internal";
import { temporaryDirectory } from "../subject/temporary-directory.js";

/** Copies the databases that another process has filled, so that each measurement starts cold with the same data. */
export const copyOfFilled = (filled: string): string => {
  const directory = temporaryDirectory("turns");
  cpSync(filled, directory, { recursive: true });
  // The daily check of the whole file would otherwise start five seconds into the measurement.
  for (const file of readdirSync(directory, { recursive: true, encoding: "utf8" }))
    if (file.endsWith(".mdb"))
      writeCheckState(join(directory, file.replace(/\.mdb$/, "")), { unfinishedStarts: 0, checkedAtMs: Date.now() });
  return directory;
};
