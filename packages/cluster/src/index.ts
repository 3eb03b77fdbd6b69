export type { AreaList, AreaUse } from "./membership/area-list.js";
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
  type SiteContact,
  serve,
} from "./serve/serve-replica.js";
