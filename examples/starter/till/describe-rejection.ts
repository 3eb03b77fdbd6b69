import type { RejectedTransaction } from "concordat/client";
import { describeWrites } from "../shared/describe-writes.ts";
import { explainRejection } from "../shared/rejections.ts";

/** Explains a rejected transaction to the cashier, and decides whether it is safe to send again. */
export const describeRejection = (rejected: RejectedTransaction) => {
  const subject = describeWrites(rejected.writes);
  if (rejected.mayHaveBeenApplied || rejected.code === "outcome_unknown")
    return {
      title: `${subject} may not have been recorded`,
      advice: `${explainRejection(rejected)} Sending it again could count it twice. Ask headquarters, and enter it again only if it is missing there.`,
      canRetry: false,
    };
  const title = `${subject} was not recorded`;
  // A retry keeps the condition from `expect`, and would fail in the same way.
  if (rejected.code === "version_mismatch" && !rejected.writes.some(({ kind }) => kind === "cashUp"))
    return {
      title,
      advice: "Another till has already dealt with this order. Check that no money has changed hands twice.",
      canRetry: false,
    };
  return { title, advice: `${explainRejection(rejected)} Try again once the cause has been fixed.`, canRetry: true };
};
