/**
 * Formats a time in the machine's time zone, such as `2026-12-20 04:55:31 UTC+01:00`.
 *
 * @param micros microseconds since the Unix epoch.
 */
export const localTimeText = (micros: number): string => {
  const time = new Date(Math.floor(micros / 1_000));
  const day = [time.getFullYear(), time.getMonth() + 1, time.getDate()].map(twoDigits).join("-");
  const hour = [time.getHours(), time.getMinutes(), time.getSeconds()].map(twoDigits).join(":");
  return `${day} ${hour} ${zoneText(-time.getTimezoneOffset())}`;
};

const zoneText = (minutesAhead: number): string => {
  if (minutesAhead === 0) return "UTC";
  const minutes = Math.abs(minutesAhead);
  return `UTC${minutesAhead > 0 ? "+" : "-"}${twoDigits(Math.floor(minutes / 60))}:${twoDigits(minutes % 60)}`;
};

const twoDigits = (value: number): string => String(value).padStart(2, "0");
