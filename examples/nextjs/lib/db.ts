import { sharedReplica } from "concordat";
import { kinds } from "./kinds";

export const getDb = sharedReplica({ directory: process.env.DATA_DIR ?? "./data", kinds, area: "area", history: true });
