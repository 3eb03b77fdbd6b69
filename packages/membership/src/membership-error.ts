import { brand } from "@concordat/storage/internal";

/**
 * The codes of a `MembershipError`. Branch on the code, because the message is meant for people and may change.
 *
 * - `not_a_token`: The text does not contain a join token.
 * - `token_newer`: The token was created by a newer version.
 * - `token_altered`: The token is incomplete or has been altered.
 * - `token_expired`: The token has expired, or this machine's clock is ahead.
 * - `inviter_changed`: The certificate of the node at the token's origin does not match the token.
 * - `join_refused`: The join was rejected. The message gives the reason.
 * - `rename_refused`: The new origin was rejected. The message gives the reason.
 * - `already_member`: The joining node already belongs to a cluster.
 * - `statement_malformed`: The bytes are not a canonically encoded statement.
 * - `statement_signature`: A statement is not signed by its author.
 * - `message_malformed`: A message is malformed or unexpected.
 * - `connection_ended`: The other node closed the connection too early.
 * - `not_administrator`: The member is not allowed to admit or remove other members.
 * - `recovery_refused`: The cluster still has an administrator, so no member can promote itself.
 * - `not_a_member`: No member has this key.
 * - `areas_invalid`: The areas of a site are invalid, or an invitation has a role that does not match its areas.
 * - `too_many_members`: The cluster has reached its member limit.
 * - `too_many_invitations`: The node has reached its limit of open invitations.
 * - `too_many_tokens`: The cluster has reached its limit of API tokens.
 * - `expectation_invalid`: The expected connection interval is out of range, or the member is not a site.
 */
export type MembershipErrorCode =
  | "not_a_token"
  | "token_newer"
  | "token_altered"
  | "token_expired"
  | "inviter_changed"
  | "join_refused"
  | "rename_refused"
  | "already_member"
  | "connection_ended"
  | "statement_malformed"
  | "statement_signature"
  | "message_malformed"
  | "not_administrator"
  | "recovery_refused"
  | "not_a_member"
  | "areas_invalid"
  | "too_many_members"
  | "too_many_invitations"
  | "too_many_tokens"
  | "expectation_invalid";

/** The error class of this package. Its message never contains a secret. */
export class MembershipError extends Error {
  static {
    brand(MembershipError, "MembershipError");
  }

  override readonly name = "MembershipError";

  constructor(
    readonly code: MembershipErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}
