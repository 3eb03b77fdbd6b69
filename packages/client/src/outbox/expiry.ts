import type { Confirmation, QueuedTransaction } from "./rows.js";

/* Decides how long confirmed writes are kept. The node's clock decides, because a device's date is often wrong. */

/**
 * A confirmed transaction or upload is kept for six days, so that the client can resend it to a node that was restored
 * from a backup. By default, nodes purge the receipts that identify a repeated transaction after seven days.
 */
const KEEP_MICROS = 6 * 86_400_000_000;

/** A smaller difference between two times is put down to a slow request, or to the ordinary skew between nodes. */
const TOLERANCE_MICROS = 600_000_000;

/** The estimate for a confirmation of unknown age. */
const LONG_AGO_MICROS = Number.MIN_SAFE_INTEGER;

/** The time of a response, and the time on the device's clock when that response arrived. */
export type ResponseTime = Required<Pick<Confirmation, "micros" | "deviceMicros">>;

/** Stands for the time until the first response arrives. No write has expired at this time. */
export const UNKNOWN_TIME: ResponseTime = { micros: Number.NEGATIVE_INFINITY, deviceMicros: 0 };

type Kept = Pick<QueuedTransaction, "confirmed">;

export const isExpired = ({ confirmed }: Kept, now: ResponseTime): boolean => {
  if (confirmed === undefined || now.micros - estimateOf(confirmed) <= KEEP_MICROS) return false;
  // If both clocks support the original time again, then the clock that caused the correction was the wrong one.
  return !(isRecent(now.micros - confirmed.micros) && isRecent(deviceAgeOf(confirmed, now)));
};

/** Returns the oldest of the kept writes that has not expired. */
export const findUnexpired = <T extends Kept>(kept: Iterable<T>, now: ResponseTime): T | undefined => {
  for (const one of kept) if (!isExpired(one, now)) return one;
  return undefined;
};

/** Returns the kept writes that can be removed, given all of them from the oldest. */
export const takeExpired = <T extends Kept>(kept: Iterable<T>, now: ResponseTime): T[] => {
  const expired: T[] = [];
  for (const one of kept) {
    if (one.confirmed && !isExpired(one, now)) break;
    expired.push(one);
  }
  return expired.slice(0, expired.findLastIndex(({ confirmed }) => confirmed) + 1);
};

/** Returns an earlier time, at which only those writes had expired that must no longer be resent. */
export const withTolerance = (now: ResponseTime): ResponseTime => ({ ...now, micros: now.micros - TOLERANCE_MICROS });

/** Returns whether a write seems to have been confirmed in the future, so that it would be kept for too long. */
export const isAhead = (one: Kept | undefined, now: ResponseTime): boolean =>
  one?.confirmed !== undefined && estimateOf(one.confirmed) > now.micros + TOLERANCE_MICROS;

/** Returns whether a write's confirmation lacks the node's time, as the confirmations in old stores do. */
export const hasOnlyDeviceTime = (one: Kept | undefined): boolean =>
  one?.confirmed !== undefined && one.confirmed.deviceMicros === undefined;

/**
 * Returns corrected copies of the writes that are ahead, given all kept writes from the oldest. Their age is taken from
 * the device's clock. If that clock was set back too, a write counts as being as old as its predecessor, or else as
 * expired. A reported gap is better than a late resend, which could bring deleted data back.
 */
export const correctTimes = <T extends Kept>(kept: Iterable<T>, now: ResponseTime): T[] => {
  const corrected: T[] = [];
  let estimateMicros = LONG_AGO_MICROS;
  for (const one of kept) {
    if (one.confirmed === undefined) continue;
    if (isAhead(one, now)) {
      const ageMicros = deviceAgeOf(one.confirmed, now);
      if (ageMicros >= 0) estimateMicros = now.micros - ageMicros;
      // The original time is kept only if the device's clock is independent evidence for it. Otherwise `isExpired`
      // would believe that time again as soon as both clocks have passed it.
      const isFinal = ageMicros < 0 || hasOnlyDeviceTime(one);
      const times = isFinal && { micros: estimateMicros, deviceMicros: estimateMicros + now.deviceMicros - now.micros };
      corrected.push({ ...one, confirmed: { ...one.confirmed, ...times, correctedMicros: estimateMicros } });
    } else estimateMicros = estimateOf(one.confirmed);
  }
  return corrected;
};

const estimateOf = ({ correctedMicros, micros }: Confirmation): number => correctedMicros ?? micros;

const deviceAgeOf = ({ micros, deviceMicros = micros }: Confirmation, now: ResponseTime): number =>
  now.deviceMicros - deviceMicros;

const isRecent = (ageMicros: number): boolean => ageMicros >= -TOLERANCE_MICROS && ageMicros <= KEEP_MICROS;
