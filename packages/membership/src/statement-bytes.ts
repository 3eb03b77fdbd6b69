import {
  bytes,
  callerName,
  type Field,
  integer,
  list,
  memberKey,
  oneKindOf,
  oneOf,
  optional,
  record,
  text,
} from "./fields.js";
import {
  AREA_BYTES_MAX,
  AREAS_MAX,
  CERTIFICATE_BYTES_MAX,
  CERTIFICATES_MAX,
  ORIGIN_LENGTH_MAX,
  STAYING_MAX,
} from "./limits.js";
import type { MemberKey, MemberSecret } from "./member-key.js";
import { signedCodec } from "./signed-codec.js";
import { type Removal, ROLES, type Role, type Statement, type StatementContent } from "./statement.js";

export { statementId } from "./signed-codec.js";

const FINGERPRINT_BYTES = 32;

const role = oneOf(ROLES);

const stays = list(STAYING_MAX, record<{ readonly key: MemberKey; readonly role: Role }>({ key: memberKey, role }));

const areas = list(AREAS_MAX, text(AREA_BYTES_MAX));

const byKey = ([a]: readonly [MemberKey, Role], [b]: readonly [MemberKey, Role]): number => (a < b ? -1 : 1);

/** The fields of each statement, in the order in which they are signed. */
const content = oneKindOf<StatementContent>("statement", {
  admission: record({ author: memberKey, subject: memberKey, role, joinedAtMs: integer }),
  profile: record({
    author: memberKey,
    serial: integer,
    origin: text(ORIGIN_LENGTH_MAX),
    certificates: list(CERTIFICATES_MAX, bytes(1, CERTIFICATE_BYTES_MAX)),
  }),
  removal: record({
    author: memberKey,
    subject: memberKey,
    removedAtMs: integer,
    origin: text(ORIGIN_LENGTH_MAX),
    fingerprints: list(CERTIFICATES_MAX, bytes(FINGERPRINT_BYTES)),
    stays: {
      // Sort by key, so that a statement has exactly one encoding.
      write: (all) => stays.write([...all].sort(byKey).map(([key, role]) => ({ key, role }))),
      read: (value) => new Map(stays.read(value).map(({ key, role }) => [key, role])),
    } satisfies Field<Removal["stays"]>,
  }),
  rights: record({
    author: memberKey,
    subject: memberKey,
    serial: integer,
    name: callerName(ORIGIN_LENGTH_MAX),
    attribute: text(AREA_BYTES_MAX),
    reads: optional(areas, true),
    writes: areas,
    was: areas,
    joinedAtMs: integer,
  }),
});

const codec = signedCodec(content);

/** Signs a statement. `secret` must belong to the statement's author. The result is deterministic. */
export const signStatement = <C extends StatementContent>(secret: MemberSecret, said: C): Statement<C> =>
  codec.sign(secret, said);

/**
 * Decodes a statement, and verifies that it is canonically encoded and signed by its author. The result does not share
 * memory with the input. This takes about 0.2 ms, almost all of it for the signature.
 *
 * @throws MembershipError `statement_malformed`, `statement_signature`.
 */
export const readStatement = (given: Uint8Array): Statement => codec.read(given);
