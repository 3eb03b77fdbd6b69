import { sharedReplica } from "concordat";
import { kinds } from "./kinds";

export const getDb = sharedReplica({ directory: process.env.DATA_DIR ?? "./data", kinds, history: true });
