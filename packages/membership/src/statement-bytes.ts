import { createHash } from "node:crypto";
import { sameBytes } from "@concordat/crdt";
import { ed25519Sign, ed25519Verify } from "@concordat/identity";
import { encodeValue, joinedBytes } from "@concordat/protocol";
import {
  bytes,
  callerName,
  decodeField,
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
  STATEMENT_BYTES_MAX,
  STAYING_MAX,
} from "./limits.js";
import { type MemberKey, type MemberSecret, memberKeyToBytes } from "./member-key.js";
import { MembershipError } from "./membership-error.js";
import { type Removal, ROLES, type Role, type Statement, type StatementContent } from "./statement.js";

/** A domain separation prefix, so that a signature is not valid in any other context. */
const CONTEXT = new TextEncoder().encode("concordat membership v1\0");

const SIGNATURE_BYTES = 64;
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

const signed = record<{ readonly content: StatementContent; readonly signature: Uint8Array }>({
  content,
  signature: bytes(SIGNATURE_BYTES),
});

/** Signs a statement. `secret` must belong to the statement's author. The result is deterministic. */
export const signStatement = <C extends StatementContent>(secret: MemberSecret, said: C): Statement<C> => {
  const signature = ed25519Sign(signedBytes(said), secret.seed);
  return statementOf(said, encodeValue(signed.write({ content: said, signature })));
};

/**
 * Decodes a statement, and verifies that it is canonically encoded and signed by its author. The result does not share
 * memory with the input. This takes about 0.2 ms, almost all of it for the signature.
 *
 * @throws MembershipError `statement_malformed`, `statement_signature`.
 */
export const readStatement = (given: Uint8Array): Statement => {
  if (given.length > STATEMENT_BYTES_MAX)
    throw refused(`it has ${given.length} bytes, but the limit is ${STATEMENT_BYTES_MAX}`);
  const read = decodeField(given, signed, refused);
  if (!sameBytes(encodeValue(signed.write(read)), given))
    throw refused("it has unknown fields or is not canonically encoded");
  const { content: said, signature } = read;
  if (ed25519Verify(signature, signedBytes(said), memberKeyToBytes(said.author)))
    return statementOf(said, Uint8Array.from(given));
  throw new MembershipError(
    "statement_signature",
    `Ignoring a membership statement (${said.kind}) that its author ${said.author.slice(0, 8)} has not signed.`,
  );
};

/** Returns the ID that identifies a statement without sending all of it. */
export const statementId = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex").slice(0, 32);

const statementOf = <C extends StatementContent>(content: C, bytes: Uint8Array): Statement<C> => ({
  content,
  bytes,
  id: statementId(bytes),
});

const signedBytes = (said: StatementContent): Uint8Array => joinedBytes([CONTEXT, encodeValue(content.write(said))]);

const refused = (problem: string): MembershipError =>
  new MembershipError("statement_malformed", `Malformed membership statement: ${problem}`);
