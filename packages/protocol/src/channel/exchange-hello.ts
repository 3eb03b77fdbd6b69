import type { Hello } from "../messages/message.js";
import { ProtocolError } from "../protocol-error.js";
import type { Conversation, Role } from "./conversation.js";

/**
 * Sends `hello` and returns the partner's `Hello`. Both sides send without waiting for the other.
 *
 * @param receiving The result of `conversation.receiveHello`, if the caller has already called it.
 * @throws ProtocolError `certificate_refused` if the connection closes cleanly before the partner's `Hello`, which is
 * how a rejected certificate appears in TLS 1.3. Throws `unexpected_message` if another message arrives first.
 */
export const exchangeHello = async (
  conversation: Conversation<Role>,
  hello: Hello,
  receiving: Promise<Hello | undefined> = conversation.receiveHello(),
): Promise<Hello> => {
  // A lost connection rejects both promises, so mark them as handled. They are awaited below.
  receiving.catch(() => undefined);
  const sending = conversation.send(hello);
  sending.catch(() => undefined);
  const theirs = await receiving;
  if (theirs === undefined) throw refused(conversation.partner);
  await sending;
  return theirs;
};

const refused = (partner: string): ProtocolError =>
  new ProtocolError(
    "certificate_refused",
    `${partner} closed the connection before its first message. ` +
      "Either it does not accept this node's certificate, or the network interrupted the connection. " +
      "If the certificate is pinned by hand, run show-replication-certificate on this node, and set the result as partner_cert on the partner.",
    { blame: "peer", retryable: true },
  );
