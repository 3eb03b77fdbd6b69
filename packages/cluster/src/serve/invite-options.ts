import { type InviteOptions, ROLES } from "@concordat/membership";
import { ReplicaError } from "@concordat/replica";
import { expectOnlyOptions } from "@concordat/replica/portable";

export const AREA_OPTIONS = { reads: true, writes: true, gives: true };

const INVITE_OPTIONS = {
  name: true,
  origin: true,
  ttlMs: true,
  role: true,
  requiresApproval: true,
  ...AREA_OPTIONS,
  attribute: true,
  expectEveryMs: true,
};

/**
 * Rejects an invitation with a restriction that would not hold. The membership service checks the areas and durations.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectInviteOptions = (options: InviteOptions): void => {
  if (Object(options).readOnly !== undefined)
    throw invalid('Unknown option "readOnly". To invite a node that cannot write, pass role: "reader".');
  expectOnlyOptions(options, INVITE_OPTIONS);
  const { role = "writer", requiresApproval = false } = options;
  if (!ROLES.includes(role))
    throw invalid(`The option role must be one of ${ROLES.join(", ")}, but got ${JSON.stringify(role)}.`);
  if (typeof requiresApproval !== "boolean")
    throw invalid(`The option requiresApproval must be true or false, but got ${JSON.stringify(requiresApproval)}.`);
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);
