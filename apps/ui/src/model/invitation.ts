import { type CommandTwin, command } from "./command-twin.js";
import { durationMs, NEVER } from "./durations.js";
import { type AreaChange, type AreaTexts, areaOptions, areasIn } from "./site-areas.js";

export type InvitedType = "site" | "full" | "reader";

/** The fields of the invitation form. */
export interface InvitationForm extends AreaTexts {
  readonly type: InvitedType;
  /** Whether the invited full or read-only node is outbound-only. A site is always outbound-only. */
  readonly isOutboundOnly: boolean;
  readonly name: string;
  /** The attribute that holds an entry's area. If this field is empty, the node chooses the default attribute. */
  readonly attribute: string;
  readonly expectEvery: string;
  readonly ttl: string;
  readonly requiresApproval: boolean;
}

/** The body of `POST /v1/admin/invitations`. */
export interface InviteRequest extends AreaChange {
  readonly name?: string;
  readonly ttlMs: number;
  readonly readOnly?: boolean;
  readonly requiresApproval?: boolean;
  readonly attribute?: string;
  readonly expectEveryMs?: number;
}

export const USUAL_TTL = "1h";

export const isNamed = ({ type, isOutboundOnly }: InvitationForm): boolean => type === "site" || isOutboundOnly;

/** Builds the request from the form. Fields that do not apply to the chosen node type are omitted. */
export const inviteRequest = (form: InvitationForm): InviteRequest => {
  const { type, name, attribute, expectEvery, ttl, requiresApproval } = form;
  return {
    ...(isNamed(form) && { name: name.trim() }),
    ttlMs: durationMs(ttl),
    ...(type === "reader" && { readOnly: true }),
    ...(requiresApproval && { requiresApproval }),
    ...(type === "site" && areasIn(form)),
    ...(type === "site" && attribute.trim() !== "" && { attribute: attribute.trim() }),
    ...(type === "site" && expectEvery !== NEVER && { expectEveryMs: durationMs(expectEvery) }),
  };
};

/** Returns the command that is equivalent to a form, or `undefined` while the form is incomplete. */
export const inviteTwin = (form: InvitationForm): CommandTwin | undefined => {
  const request = inviteRequest(form);
  const areas = areaOptions(request);
  if (areas === undefined || request.name === "" || request.reads?.length === 0) return undefined;
  return command(
    "invite",
    ...(request.name ? ["--name", request.name] : []),
    ...areas,
    ...(request.attribute ? ["--attribute", request.attribute] : []),
    ...(request.expectEveryMs ? ["--expect-every", form.expectEvery] : []),
    ...(request.readOnly ? ["--read-only"] : []),
    ...(form.ttl === USUAL_TTL ? [] : ["--ttl", form.ttl]),
    ...(request.requiresApproval ? ["--require-approval"] : []),
  );
};

/** Returns the command to run on the new machine. None of its arguments need quoting, so it works in every shell. */
export const joinCommand = (token: string, form: InvitationForm): string =>
  `concordat join ${token}${isNamed(form) ? "" : " --origin repl://ITS-NAME:8444"}`;
