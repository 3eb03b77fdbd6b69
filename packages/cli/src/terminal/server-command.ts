import { commandText, run } from "@concordat/http-api/json";

/** Returns the shell command that starts the node configured in `file`. */
export const serverCommand = (file: string): string => commandText(run("server"), file);
