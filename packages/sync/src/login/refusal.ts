import { SyncProblem } from "../request/sync-problem.js";

/** Why a request was not admitted. The daemon uses the reason as the label of a metric. */
export type RefusalReason =
  | "no_token"
  | "malformed"
  | "algorithm"
  | "unknown_key"
  | "signature"
  | "token_type"
  | "issuer"
  | "audience"
  | "expired"
  | "clock"
  | "no_user"
  | "no_rule"
  | "unreadable_claim"
  | "keys_unavailable";

/** The rejection of a request's access token. The message goes to the client, and never contains the token. */
export class Refusal extends SyncProblem {
  constructor(
    readonly reason: RefusalReason,
    message: string,
    code: "unauthorized" | "server_busy" = "unauthorized",
  ) {
    super(code, message);
  }

  override toResponse(): Response {
    const response = super.toResponse();
    // RFC 6750, section 3.1: a request without a token gets no error code.
    const challenge = this.reason === "no_token" ? "Bearer" : 'Bearer error="invalid_token"';
    if (this.status === 401) response.headers.set("www-authenticate", challenge);
    return response;
  }
}
