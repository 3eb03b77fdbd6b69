import { callRequirements } from "./both/call-requirements.js";
import { mergeRequirements } from "./both/merge-requirements.js";
import { mirrorRequirements } from "./both/mirror-requirements.js";
import { relayRequirements } from "./both/relay-requirements.js";
import { ruleRequirements } from "./both/rule-requirements.js";
import { lagRequirements } from "./consumer/lag-requirements.js";
import { pullRequirements } from "./consumer/pull-requirements.js";
import { refusalRequirements } from "./consumer/refusal-requirements.js";
import type { Requirement } from "./requirement.js";
import { answerRequirements } from "./supplier/answer-requirements.js";
import { contactRequirements } from "./supplier/contact-requirements.js";
import { frameRequirements } from "./supplier/frame-requirements.js";
import { membershipRequirements } from "./supplier/membership-requirements.js";
import { messageRequirements } from "./supplier/message-requirements.js";
import { streamRequirements } from "./supplier/stream-requirements.js";
import { transportRequirements } from "./supplier/transport-requirements.js";
import { vectorRequirements } from "./supplier/vector-requirements.js";

/**
 * All requirements, in test order. Tests that inspect the peer's entries run after the tests that supply entries to the
 * peer.
 */
export const requirements: readonly Requirement[] = [
  ...transportRequirements,
  ...callRequirements,
  ...frameRequirements,
  ...messageRequirements,
  ...pullRequirements,
  ...refusalRequirements,
  ...mergeRequirements,
  ...relayRequirements,
  ...mirrorRequirements,
  ...answerRequirements,
  ...streamRequirements,
  ...vectorRequirements,
  ...ruleRequirements,
  ...contactRequirements,
  ...membershipRequirements,
  ...lagRequirements,
];
