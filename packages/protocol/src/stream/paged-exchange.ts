import {
  alignedRuv,
  type PackedRow,
  PartedRuv,
  packedRowsIn,
  packedRowsOf,
  RuvDraft,
  RuvLoader,
  type ServerTable,
} from "@concordat/crdt";
import type { Conversation } from "../channel/conversation.js";
import { unexpectedReply } from "../channel/unexpected-reply.js";
import type { RowPage, VectorRanges } from "../messages/message.js";
import { judgeRanges, RangeComparison } from "./range-comparison.js";
import type { RememberedRuv } from "./remembered-ruv.js";
import { expectRowsDigest, invalidRows, receiveRowPages, rowPages, rowsTurning } from "./row-pages.js";

/*
 * These functions transfer a supplier's version vector to a consumer when both nodes support `vector-pages`. The first
 * vector on a connection is either reconstructed by comparing ranges or sent in full. After that, only changed rows are
 * sent. See section 13.10 of the protocol.
 */

/**
 * Reconstructs the supplier's vector by comparing it with `ours`, the consumer's own vector.
 *
 * @throws ProtocolError
 * @internal
 */
export const compareVectors = async (
  conversation: Conversation<"consumer">,
  remembered: RememberedRuv,
  ours: PartedRuv,
): Promise<void> => {
  const comparison = new RangeComparison(ours);
  const received = new RuvDraft(PartedRuv.EMPTY);
  let digest: Uint8Array = new Uint8Array(0);
  for (let request = comparison.nextRequest(); request; request = comparison.nextRequest()) {
    await conversation.send(request);
    const reply = await conversation.receive();
    if (reply?.type !== "range-verdicts") throw unexpectedReply(reply?.type, "a comparison of version vectors");
    await comparison.apply(request, reply.verdicts, async (take) => {
      digest = await receiveRowPages(conversation, await conversation.receive(), remembered.serversMax, (row) => {
        received.set(row);
        take(row);
      });
    });
    remembered.expectWithinLimit(comparison.ruv);
  }
  const theirs = alignedRuv(comparison.ruv, ours);
  expectRowsDigest(theirs, digest);
  remembered.rememberSupplier(theirs);
  remembered.excludeFromRequestBase(packedRowsOf(received.finish()));
};

/**
 * Answers one `VectorRanges` request during a version vector comparison. All requests are answered from the same
 * vector, even if `current` advances in the meantime.
 *
 * @internal
 */
export const answerRanges = async (
  conversation: Conversation<"supplier">,
  remembered: RememberedRuv,
  request: VectorRanges,
  current: PartedRuv,
): Promise<void> => {
  const ours = remembered.supplierRuv ?? current;
  remembered.rememberSupplier(ours);
  const { sent, verdicts } = judgeRanges(request, ours);
  remembered.excludeFromRequestBase(packedRowsIn(ours, sent));
  await conversation.send({ type: "range-verdicts", verdicts });
  for (const page of rowPages(packedRowsIn(ours, sent), ours, remembered.pageRowsMax)) await conversation.send(page);
};

/**
 * Sends the supplier's vector ahead of `Begin` or `Digests`. If no vector has been exchanged on the connection, the
 * vector is sent in full, and its rows also serve as the server table.
 *
 * @internal
 */
export const sendVectorPages = async (
  conversation: Conversation<"supplier">,
  remembered: RememberedRuv,
  ruv: PartedRuv,
): Promise<void> => {
  const base = remembered.baseRuv;
  remembered.rememberSupplier(ruv);
  for (const page of rowPages(base ? rowsTurning(base, ruv) : packedRowsOf(ruv), ruv, remembered.pageRowsMax))
    await conversation.send(page);
};

/**
 * A supplier's vector that has arrived in pages.
 *
 * @internal
 */
export interface PagedVector {
  readonly ruv: PartedRuv;
  /** The supplier's server table, if the vector was sent in full. */
  readonly table: ServerTable | undefined;
}

/**
 * Receives the pages that `sendVectorPages` sends. `first` is the first page, which has already arrived.
 *
 * @param ours the consumer's own vector. The result reuses any identical pages from this vector.
 * @throws ProtocolError
 * @internal
 */
export const receiveVectorPages = async (
  conversation: Conversation<"consumer">,
  remembered: RememberedRuv,
  first: RowPage,
  ours: PartedRuv,
): Promise<PagedVector> => {
  const base = remembered.baseRuv;
  const [draft, loader] = [new RuvDraft(base ?? PartedRuv.EMPTY), base ? undefined : new RuvLoader()];
  const take = (row: PackedRow): void => {
    if (loader === undefined) draft.set(row);
    else if (!loader.add(row)) throw invalidRows("The version vector lists a server twice.");
  };
  const digest = await receiveRowPages(conversation, first, remembered.serversMax, take);
  const ruv = loader ? loader.finish() : alignedRuv(draft.finish(), ours);
  remembered.expectWithinLimit(ruv);
  expectRowsDigest(ruv, digest);
  remembered.rememberSupplier(ruv);
  return { ruv, table: loader?.table };
};
