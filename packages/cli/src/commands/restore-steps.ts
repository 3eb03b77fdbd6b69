import { shellCommand } from "@concordat/storage/operating-system";

/** What is known about a node that has just been restored. */
export interface RestoredNode {
  /** Whether the backup's node has run the PostgreSQL bridge, which the restore has not transferred. */
  readonly needsBridgeTakeover: boolean;
  readonly hasPartners: boolean;
  /** Whether devices sync with the node. The command cannot tell that for an application. */
  readonly servesDevices: "yes" | "no" | "unknown";
  /** Whether the restore undoes a mistake, so that the later writes must not return. */
  readonly isRollback: boolean;
  /** The arguments that import the discarded entries, if there are any. */
  readonly importArguments: readonly string[] | undefined;
}

const CHECKLIST = '"After every restore" in docs/guides/disaster-recovery.md';

/** Returns the lines that list the checklist's steps for this node, or no lines if no step applies. */
export const restoreSteps = (node: RestoredNode): string[] => {
  const steps = [...(node.needsBridgeTakeover ? [TAKE_OVER] : []), ...(node.isRollback ? [] : recoverySteps(node))];
  if (steps.length === 0) return [];
  return [
    `Once the node is running, follow these steps in order (see ${CHECKLIST}):`,
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
  ];
};

const TAKE_OVER =
  "Take over the PostgreSQL bridge if this node replaces the node that ran it: call bridge.takeOver(db) once. Until then, the bridge copies nothing.";

const recoverySteps = ({ hasPartners, importArguments, servesDevices }: RestoredNode): string[] => {
  const steps: string[] = [];
  if (hasPartners)
    steps.push(
      "Wait until `concordat status` shows that the reachable partners are in sync.",
      "If this node is a hub, decide on the waiting writes in `concordat conflicts list`. They are usually its own lost changes, which you should accept.",
    );
  if (servesDevices !== "no")
    steps.push(
      `${servesDevices === "yes" ? "Let" : "If devices sync with this node, let"} every user of every device sign in and sync. The devices resend their recent writes.`,
    );
  const mayReceiveWrites = steps.length > 0;
  if (importArguments)
    steps.push(`If you want the discarded changes back, run: ${shellCommand("concordat", ...importArguments)}`);
  if (servesDevices !== "no")
    steps.push(
      `Let the users ${hasPartners ? "keep their rejected items until the partners are back, and then retry them" : "retry their rejected items"}. An item that is entered again instead could count twice.`,
      "Read each overwrite conflict in `concordat conflicts list`, because a resent write can have replaced a later write.",
    );
  if (mayReceiveWrites)
    steps.push(
      "Only then count stock, or enter missing writes again. A write that returns later would count twice.",
      "Run `concordat doctor`, and follow its remedies.",
    );
  return steps;
};
