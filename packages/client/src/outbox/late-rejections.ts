import type { EntryKinds } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import { fileChangeOf, writesSameFile } from "../change/file-change.js";
import { withDependents } from "./dependencies.js";
import type { Outbox } from "./outbox.js";
import type { LocalTransaction, QueuedTransaction, Rejection, Upload } from "./rows.js";
import { isPlaceholder } from "./states.js";
import type { Transitions } from "./transitions.js";
import { UploadOrder } from "./upload-order.js";

/** What the callback of a transaction sees. Nothing that arrives during the callback changes this view. */
export interface View {
  readonly entries: IndexedEntries & {
    /** Returns the unconfirmed writes that the entries include. */
    predicted(): readonly (QueuedTransaction | Upload)[];
  };
  readonly rejections: readonly Rejection[];
}

/**
 * Rejects the newly appended transactions that depend on a write which was rejected while their callback was running.
 */
export const applyLateRejections = (
  update: Transitions,
  appended: readonly LocalTransaction[],
  view: View,
  kinds: EntryKinds,
): void => {
  const { outbox } = update;
  if (outbox.rejections === view.rejections) return;
  const listed = new Map(outbox.rejections.map((one) => [one.nonce, one]));
  const predicted = view.entries.predicted();
  const transactions = predicted.filter((one) => "number" in one);
  // Another tab may have discarded the rejection already, but the placeholder remains.
  const replaced = findReplaced(outbox, transactions);
  const wasRejected = ({ nonce }: QueuedTransaction): boolean => listed.has(nonce) || replaced.has(nonce);
  const bases = new Set<LocalTransaction>(transactions.filter((one) => !isPlaceholder(one) && wasRejected(one)));
  // A rejected upload leaves no placeholder. Any other upload is kept, unless it was replaced or its entry was deleted.
  const isDiscarded = (upload: Upload): boolean =>
    view.entries.get(fileChangeOf(upload).uuid) !== undefined &&
    ![...outbox.uploads, ...outbox.uploaded].some(
      (one) => one.madeMicros >= upload.madeMicros && writesSameFile(one, upload),
    );
  const uploads = predicted.filter((one) => !("number" in one) && (listed.has(one.nonce) || isDiscarded(one)));
  const order = new UploadOrder(outbox, view.entries, kinds);
  const waitedFor = (one: LocalTransaction): number[] | undefined => {
    const needed = uploads.filter((upload) => order.dependsOn(one, upload));
    return needed.length > 0 ? needed.map(({ nonce }) => nonce) : undefined;
  };
  const isRejected = (one: LocalTransaction): boolean =>
    bases.has(one) || (appended.includes(one) && waitedFor(one) !== undefined);
  const dependents = withDependents([...transactions, ...appended], isRejected).filter((one) => appended.includes(one));
  const [cause] = [...bases, ...uploads].flatMap(({ nonce }) => listed.get(nonce) ?? []);
  const includes = ({ nonce }: LocalTransaction): boolean => dependents.some((one) => one.nonce === nonce);
  update.reject([], { code: cause?.code ?? "version_mismatch" }, { includes, waitedFor });
};

/**
 * Returns the nonces of the given transactions whose rows are now placeholders. The search starts at the newest row,
 * and ignores the given numbers, because a new client ID renumbers the outbox.
 */
const findReplaced = (outbox: Outbox, transactions: readonly QueuedTransaction[]): Set<number> => {
  const [missing, replaced] = [new Set(transactions.map(({ nonce }) => nonce)), new Set<number>()];
  for (let number = outbox.progress.next - 1; missing.size > 0; number -= 1) {
    const row = outbox.queued(number);
    if (row === undefined) break;
    if (missing.delete(row.nonce) && isPlaceholder(row)) replaced.add(row.nonce);
  }
  return replaced;
};
