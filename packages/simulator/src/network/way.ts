/** The direction in which bytes travel, as seen by the node that opened the connection. */
export type Way = "request" | "reply";
