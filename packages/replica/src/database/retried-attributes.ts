import { parseUuid, type Uuid, type Value } from "@concordat/crdt";
import { acknowledgedIn, markAcknowledged, type StoredLoss } from "./losses.js";
import type { Receipt } from "./receipt.js";
import type { RuleList } from "./rule-list.js";
import {
  LISTED_MAX,
  type UnorderedWrite,
  withSharedId,
  withUnlistedWrites,
  withUnorderedWrite,
} from "./unordered-writes.js";

/*
 * A node that executes a retry cannot know whether the unanswered request has reached another node. A second execution
 * can undo a change of a set that was made in between, or skip an increment that the first execution has counted.
 * Neither causes a conflict. The retry's receipt therefore lists such attributes, and a full node reports them once it
 * has a second receipt of the same transaction.
 */

/** A site can forge a receipt, so the names from a receipt are truncated to this length. */
const NAME_LENGTH_MAX = 256;

/** The attributes of a user's retry that need checking if the transaction has been executed twice. */
export interface RetriedAttributes {
  readonly user: string;
  readonly attributes: readonly Omit<UnorderedWrite, "user">[];
}

/** Returns the value of `RETRIED`. It lists `attributes`, and counts the rest of `totalCount`. */
export const encodeRetriedAttributes = ({ attributes, user }: RetriedAttributes, totalCount: number): Value => {
  const listed = attributes.slice(0, LISTED_MAX).map(({ attribute, uuid }) => [uuid, attribute]);
  return [user, totalCount - listed.length, ...listed];
};

/**
 * Adds the attributes of each retry to the losses, if a new receipt proves a further execution. Each execution has
 * an ID that all nodes derive alike, so that one acknowledgement also serves the nodes that get the receipts later.
 *
 * @param before the receipts with this UUID that the node had so far.
 */
export const withRetriedAttributes = (
  stored: readonly StoredLoss[],
  rules: RuleList,
  uuid: Uuid,
  { after, before }: Readonly<Record<"after" | "before", readonly Receipt[]>>,
): readonly StoredLoss[] => {
  let losses = stored;
  for (const { changeId, nonce, retried } of after) {
    if (!Array.isArray(retried)) continue;
    const count = countExecutions(after, nonce);
    const id = idOfExecution(uuid, count);
    if (count <= Math.max(countExecutions(before, nonce), 1) || acknowledgedIn(rules).includes(id)) continue;
    const [user, unlistedCount, ...listed] = retried as readonly unknown[];
    const writes = listed.slice(0, LISTED_MAX).flatMap((pair) => parseWrite(user, pair) ?? []);
    const createLoss = () => ({ id, atMicros: changeId.ts, message: "", uuids: [] });
    losses = markAcknowledged(losses, rules);
    for (const write of writes) losses = withUnorderedWrite(losses, write, createLoss, true);
    if (isCount(unlistedCount)) losses = withUnlistedWrites(losses, unlistedCount, true);
    losses = withSharedId(losses, id);
  }
  return losses;
};

const idOfExecution = (receipt: Uuid, count: number): string =>
  ((Number.parseInt(receipt.slice(-12, -4), 16) + count) % 2 ** 32).toString(16).padStart(8, "0");

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0;

const countExecutions = (receipts: readonly Receipt[], nonce: number): number =>
  receipts.filter((one) => one.nonce === nonce && one.empty === undefined).length;

const parseWrite = (user: unknown, pair: unknown): UnorderedWrite | undefined => {
  const [text, attribute]: readonly unknown[] = Array.isArray(pair) ? pair : [];
  const uuid = typeof text === "string" ? parseUuid(text) : undefined;
  if (uuid === undefined || typeof attribute !== "string" || typeof user !== "string") return undefined;
  return { uuid, attribute: attribute.slice(0, NAME_LENGTH_MAX), user: user.slice(0, NAME_LENGTH_MAX) };
};
