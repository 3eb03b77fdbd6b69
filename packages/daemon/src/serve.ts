// This entry point was released, so it keeps working. New code imports from @concordat/cluster.

export {
  type InviteOptions,
  type JoinMembersOptions,
  type JoinOutcome,
  type JoinProgress,
  type ReplicaMembers,
  type SeenMember,
  type ServedPartner,
  type ServedReplica,
  type ServeOptions,
  serve,
} from "@concordat/cluster";
