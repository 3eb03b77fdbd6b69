import type { Hello } from "../messages/message.js";
import { ProtocolError } from "../protocol-error.js";

/** The minor version of the protocol that this package implements. Send it as `Hello.minor`. */
export const PROTOCOL_MINOR = 2;

/**
 * Rejects a partner that implements an earlier minor version. Such a partner merges by other rules, and would keep a
 * restored entry deleted. The message is also sent to the partner, so it is worded for the operators of both nodes.
 *
 * @throws ProtocolError `version`.
 * @internal
 */
export const expectSupportedProtocol = ({ minor, software }: Hello, origin: string): void => {
  if (minor >= PROTOCOL_MINOR) return;
  const message = `${origin} runs ${JSON.stringify(software)} with protocol 1.${minor}, but its partner needs protocol 1.${PROTOCOL_MINOR}. Upgrade ${origin} to Concordat 3.0 or later. Until then, both nodes keep serving, and keep their writes for each other.`;
  throw new ProtocolError("version", message, { blame: "peer", retryable: true });
};
