import { RELEASE } from "@concordat/replica/internal";

/** The version of Concordat, which can differ from this package's version. The `concordat` bundle adds its commit. */
export const VERSION: string = RELEASE;
