// This entry point is kept for compatibility with released versions. New code imports from @concordat/ui-server.

export { type InspectedReplica, type InspectOptions, inspect } from "@concordat/ui-server";
