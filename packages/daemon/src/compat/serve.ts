// This entry point is kept for backward compatibility. New code should import from @concordat/cluster.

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
