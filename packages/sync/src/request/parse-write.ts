import { REJECTION_CODES, type Write } from "@concordat/client/protocol";
import * as v from "valibot";
import type { ClientToken } from "./client-token.js";
import { invalidRequest, shortString, transactionNumber } from "./member-shapes.js";
import { malformedMember, parseOperations } from "./parse-operations.js";
import { type Malformation, packOperations, type ReceivedWrite } from "./received-request.js";

/** A write of which only the number and the nonce have been checked. */
type SentWrite = Pick<Write, "nonce" | "number"> & Readonly<Record<string, unknown>>;

const identity = v.object({ client: shortString, number: v.pipe(transactionNumber, v.minValue(1)) });
const flag = v.boolean();
const anyString = v.string();

/**
 * Parses one transaction. A client cannot correct a transaction that is in its durable queue, so a malformed one is
 * marked for rejection, and does not fail the request. Its valid members are kept, because they may prove that a node
 * has applied it.
 *
 * @throws SyncProblem `invalid_request` if a later version may understand an operation.
 */
export const parseWrite = (sent: SentWrite, toToken: (text: string) => ClientToken): ReceivedWrite => {
  const problems: Malformation[] = [];
  const read = <T>(name: keyof Write, shape: v.GenericSchema<T>): T | undefined => {
    if (sent[name] === undefined || sent[name] === null) return undefined;
    const { output, success } = v.safeParse(shape, sent[name]);
    return success ? output : void problems.push(malformedMember(name));
  };
  const readToken = (name: keyof Write, shape: v.GenericSchema<string>): ClientToken | undefined => {
    const text = read(name, shape);
    const token = text === undefined ? undefined : toToken(text);
    return token?.isWellFormed === false ? void problems.push(malformedMember(name)) : token;
  };
  const [token, changeToken] = [readToken("token", anyString), readToken("changeToken", shortString)];
  const write = {
    number: sent.number,
    nonce: sent.nonce,
    token,
    changeToken,
    // Only a transaction that a node has confirmed has tokens.
    isRetry: read("isRetry", flag) === true || (token ?? changeToken) !== undefined,
    mayHaveCounted: read("mayHaveCounted", flag),
    isRepeat: read("isRepeat", flag),
    former: read("former", identity),
    confirmedAs: read("carried", identity),
    withdrawn: parseWithdrawn(sent.withdrawn),
  };
  const isCarried = sent.carried !== undefined && sent.carried !== null;
  if (!isCarried && sent.operations === undefined) return write;
  if (isCarried && token === undefined) problems.push(malformedMember("token"));

  const given: unknown = isCarried ? Object(sent.carried).operations : sent.operations;
  const { isUnknown, operations, problem } = parseOperations(given);
  if (isUnknown)
    throw invalidRequest(
      `Transaction ${sent.number} has an "op" or a "merge" that this server does not know. Upgrade the server.`,
    );
  // An empty transaction takes the place of a rejected one, so rejecting it too would block the queue.
  const isPlaceholder = !isCarried && Array.isArray(given) && given.length === 0;
  const malformed = isPlaceholder ? undefined : (problems[0] ?? problem);
  return { ...write, operations: operations ?? packOperations([]), malformed };
};

/** A malformed report is ignored, because the node would never apply its operations. */
const parseWithdrawn = (withdrawn: unknown): ReceivedWrite["withdrawn"] => {
  if (withdrawn === undefined) return undefined;
  const given: Readonly<Record<string, unknown>> = Object(withdrawn);
  const { operations } = parseOperations(given.operations);
  // A newer client may know further codes.
  return operations && { code: REJECTION_CODES.find((code) => code === given.code) ?? "not_allowed", operations };
};
