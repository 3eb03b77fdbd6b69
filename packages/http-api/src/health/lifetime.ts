import { durationText, localTimeText } from "@concordat/replica/text";
import { doing, type Remedy, type Step } from "./remedy.js";

/** The validity period of a certificate or a token. */
export interface Lifetime {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export interface Stage {
  readonly stage: "not-yet-valid" | "expired" | "expiring";
  /** A verb phrase that describes the validity status, for use in a message. */
  readonly text: string;
}

/**
 * Returns whether a certificate or token is not yet valid, expiring or expired. Returns `undefined` if it is valid and
 * does not expire within `noticeMs`.
 */
export const stageOf = ({ notBeforeMs, notAfterMs }: Lifetime, nowMs: number, noticeMs: number): Stage | undefined => {
  const clock = `(this node's clock shows ${timeText(nowMs)})`;
  if (nowMs < notBeforeMs)
    return { stage: "not-yet-valid", text: `is not valid before ${timeText(notBeforeMs)} ${clock}` };
  if (notAfterMs <= nowMs) return { stage: "expired", text: `expired at ${timeText(notAfterMs)} ${clock}` };
  if (notAfterMs - nowMs > noticeMs) return undefined;
  const text = `expires in ${durationText((notAfterMs - nowMs) * 1_000)}, at ${timeText(notAfterMs)}`;
  return { stage: "expiring", text };
};

/** Returns a remedy with two options: correct this node's clock if it is wrong, or follow `steps` if it is right. */
export const setClockOr = (wrong: "ahead" | "behind", steps: readonly Step[]): Remedy => [
  { when: `if this node's clock is ${wrong}`, steps: [doing("set-clock", "correct the clock")] },
  { when: "if the clock is correct", steps },
];

export const timeText = (ms: number): string => localTimeText(ms * 1_000);

/** Converts the UTC timestamps in a message, such as those from certificates, to this machine's local time. */
export const withLocalTimes = (text: string): string =>
  text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => timeText(Date.parse(time)));
