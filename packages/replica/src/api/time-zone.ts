import { ReplicaError } from "./replica-error.js";

/**
 * Returns a function that gives a time zone's offset from UTC at an instant. Both are in milliseconds.
 *
 * @throws ReplicaError `invalid_argument` for an unknown time zone.
 */
export const offsetReader = (timeZone: string): ((ms: number) => number) => {
  if (timeZone === "UTC") return () => 0;
  const format = offsetFormat(timeZone);
  return (ms) => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT(?:(.)(\d+):(\d+)(?::(\d+))?)?/.exec(format.format(ms)) ?? [];
    return (sign === "+" ? 1_000 : -1_000) * (3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
  };
};

/** The IANA names that have three letters. `Intl` also accepts abbreviations, and interprets BST as Bangladesh time. */
const SHORT_ZONES = /^(UTC|UCT|GMT|CET|EET|MET|WET|EST|MST|HST|PRC|ROC|ROK)$/i;

const offsetFormat = (timeZone: string): Intl.DateTimeFormat => {
  if (/^[a-z]{3}$/i.test(timeZone) && !SHORT_ZONES.test(timeZone))
    throw new ReplicaError(
      "invalid_argument",
      `The time zone ${JSON.stringify(timeZone)} is an abbreviation, which can stand for several zones. Use an IANA name, such as "Europe/London".`,
    );
  try {
    return new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  } catch (cause) {
    const message = `Unknown time zone ${JSON.stringify(timeZone)}. Use an IANA name, such as "Europe/Zurich".`;
    throw new ReplicaError("invalid_argument", message, { cause });
  }
};
