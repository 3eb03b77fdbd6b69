export { admitMember, type Newcomer } from "./admit-member.js";
export type { Areas } from "./areas.js";
export { statementsBySites } from "./audience.js";
export { isCaller } from "./caller.js";
export { describeMember, type Whereabouts } from "./describe-member.js";
export { announcedStatements, lackingStatements, takeStatements } from "./exchange.js";
export type { CurrentHealth } from "./fleet/current-health.js";
export type { SiteLink } from "./fleet/observe-sites.js";
export { type ClusterToken, isExpectation, type Setting, settingCodec } from "./fleet/setting.js";
export { Settings } from "./fleet/settings.js";
export type { SiteContact } from "./fleet/site-contact.js";
export { isTransient, type ReportedCondition, type ReportedWarning, type SiteHealth } from "./fleet/site-health.js";
export { answerIntroduction, type Introduction, type IntroductionAnswer, introduce } from "./introduction.js";
export {
  type Invitation,
  Invitations,
  type InvitationTerms,
  type Redeemed,
  type StoredInvitation,
} from "./invitations.js";
export { type JoinContext, joinProof } from "./join-proof.js";
export { encodeJoinToken, type JoinToken, readJoinToken } from "./join-token.js";
export { type MemberKey, type MemberSecret, memberKeyFromBytes, memberKeyToBytes, memberSecret } from "./member-key.js";
export { type Member, type Members, membersOf } from "./members.js";
export { foundMembership, type Membership, profileOf, withStatements } from "./membership.js";
export { MembershipError, type MembershipErrorCode } from "./membership-error.js";
export { type Partner, type PartnerTable, partnersOf } from "./partners.js";
export { pullPartners } from "./pull-partners.js";
export { removeMember } from "./remove-member.js";
export { isRetiring, RETIRED_RIGHTS } from "./retirement.js";
export type { ClusterTokens } from "./service/cluster-tokens.js";
export type { StoredSightings } from "./service/fleet-view.js";
export type { Invited, InviteOptions } from "./service/member-admission.js";
export type { MemberPartner } from "./service/member-partners.js";
export type { FleetSite, OwnRemoval, SeenMember } from "./service/member-views.js";
export type { MembershipHost, MembershipState, Renaming } from "./service/membership-host.js";
export type { StoredExtras } from "./service/membership-service.js";
export { MembershipService } from "./service/membership-service.js";
export {
  latestBackups,
  type NodeBackup,
  type NodeReport,
} from "./service/node-report.js";
export type { Site } from "./sites.js";
export {
  type Admission,
  type Profile,
  type Removal,
  type Rights,
  ROLES,
  type Role,
  type Statement,
  type StatementContent,
} from "./statement.js";
export { readStatement, signStatement } from "./statement-bytes.js";
