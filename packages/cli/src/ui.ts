// This entry point was released, so it keeps working. New code imports from @concordat/ui-server.

export { type InspectedReplica, type InspectOptions, inspect } from "@concordat/ui-server";
