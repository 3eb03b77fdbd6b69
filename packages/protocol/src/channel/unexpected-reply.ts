import { ProtocolError } from "../protocol-error.js";

/**
 * Creates the error for a request that got the wrong type of reply, or no reply at all.
 *
 * @param type The type of the received message, or `undefined` if the connection was closed.
 * @param request Describes the request in the error message, such as "a pull".
 *
 * @internal
 */
export const unexpectedReply = (type: string | undefined, request: string): ProtocolError =>
  type === undefined
    ? new ProtocolError("connection_lost", "The partner closed the connection without replying.", { blame: "network" })
    : new ProtocolError("unexpected_message", `The partner replied to ${request} with an unexpected ${type} message.`, {
        blame: "peer",
      });
