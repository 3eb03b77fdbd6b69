import { problemOfError } from "@concordat/json";
import { ReplicaError, readAhead, type Transaction } from "@concordat/replica";
import { prepareUndelete } from "@concordat/replica/internal";
import type { Hono } from "hono";
import { writerOf } from "../actor/request-actor.js";
import type { EntryOperation } from "../entry/entry-operation.js";
import { applyOperation, type OperationResult, writeHeaders } from "../entry/write-entry.js";
import { readJsonBody } from "../request/request-body.js";
import type { ApiContext } from "./api-context.js";
import { parseTransactionBody } from "./transaction-body.js";

/**
 * Registers the route that applies several writes in one transaction. Each write sees the results of the previous ones.
 */
export const registerTransactionsRoute = (app: Hono, { replica, bodyBytesMax }: ApiContext): void => {
  app.post("/v1/transactions", async (context) => {
    const operations = parseTransactionBody(await readJsonBody(context, bodyBytesMax));
    const results: OperationResult[] = [];
    const deleted = operations.flatMap((operation) => (operation.op === "undelete" ? operation.uuid : []));
    const continueSearch = deleted.length > 0 ? await prepareUndelete(replica, deleted) : undefined;
    const { changeId, transactionId } = await writerOf(replica, context.req.raw)
      .transact(async (transaction) => {
        if (continueSearch) await continueSearch(transaction);
        await applyAll(transaction, operations, results);
      })
      .catch((error: unknown) => {
        throw placed(error, results);
      });
    const change = changeId && { changeId: { ts: changeId.ts, server: changeId.server } };
    return Response.json({ ...change, transactionId, results }, { headers: writeHeaders(replica, transactionId) });
  });
};

const applyAll = async (
  transaction: Transaction,
  operations: readonly EntryOperation[],
  results: OperationResult[],
): Promise<void> => {
  await readAhead(
    transaction,
    operations.flatMap(({ uuid }) => uuid ?? []),
  );
  for (const [index, operation] of operations.entries()) results.push(await applyAt(transaction, operation, index));
};

/**
 * Adds the index of the responsible operation to a constraint error. Constraints are checked only at commit, so the
 * error is attributed to the last operation that wrote the offending entry.
 */
const placed = (error: unknown, results: readonly OperationResult[]): unknown => {
  if (!(error instanceof ReplicaError) || error.entry === undefined) return error;
  return problemOfError(error).with({ operation: results.findLastIndex(({ uuid }) => uuid === error.entry) });
};

const applyAt = async (
  transaction: Transaction,
  operation: EntryOperation,
  index: number,
): Promise<OperationResult> => {
  try {
    return await applyOperation(transaction, operation);
  } catch (error) {
    throw problemOfError(error).with({ operation: index });
  }
};
