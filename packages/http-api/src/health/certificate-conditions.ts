import { type Condition, conditionOf } from "./condition.js";
import type { ConditionCode } from "./condition-kinds.js";
import type { CertificateFacts, PinFacts } from "./health-facts.js";
import { setClockOr, stageOf } from "./lifetime.js";
import { pinnedHere, pinnedThere, renewedThere } from "./link-conditions.js";
import { forItsPartner } from "./member-remedies.js";
import { doing, oneWay, type Remedy, run, runOn } from "./remedy.js";

/** This node's certificate and its partners' pinned certificates. `me` is this node's origin. */
export interface KnownCertificates {
  readonly me: string;
  readonly own: CertificateFacts | undefined;
  readonly pins: ReadonlyMap<string, PinFacts>;
  /** Whether the node is stopped, in which case the remedy starts it instead of reloading its configuration. */
  readonly isStopped?: boolean;
}

const DAY_MS = 86_400_000;
const EXPIRY_NOTICE_MS = 30 * DAY_MS;

/** Returns the problems with this node's certificate and with its partners' pinned certificates. */
export const certificateConditions = (known: KnownCertificates, nowMs: number): readonly Condition[] => {
  const ofPins = [...known.pins].flatMap(([origin, pins]) => pinConditions(origin, pins, known, nowMs));
  const early = ofPins.filter(({ code }) => code === "pin-not-yet-valid");
  // If certificates from several machines are not valid yet, this node's clock is probably behind.
  const isClockBehind = known.own !== undefined && nowMs < known.own.notBeforeMs && early.length > 0;
  const ended = ofPins.filter(({ code }) => code === "pin-expired");
  // If this node's own certificate has expired, its clock may be ahead. Expired partner certificates are reported only
  // after this node's certificate has been renewed.
  const isOwnEnded = known.own !== undefined && known.own.notAfterMs <= nowMs;
  // It is unlikely that every partner's certificate has expired, so suggest checking the clock first.
  const isClockDoubted = ended.length > 1 && ended.length === known.pins.size;
  return [
    ...ownConditions(known, nowMs, isClockBehind),
    ...ofPins
      .filter((one) => !(isClockBehind && early.includes(one)) && !(isOwnEnded && ended.includes(one)))
      .map((one) => forItsPartner(one, known.pins, known.me))
      .map((one) => (isClockDoubted && one.code === "pin-expired" ? withDoubtedClock(one) : one)),
    ...sharedPins(known),
  ];
};

const withDoubtedClock = (condition: Condition): Condition => {
  const steps = condition.remedy.flatMap((way) => way.steps);
  return { ...condition, remedy: setClockOr("ahead", steps) };
};

const ownConditions = ({ me, own, pins }: KnownCertificates, nowMs: number, isClockBehind: boolean): Condition[] => {
  const life = own && stageOf(own, nowMs, EXPIRY_NOTICE_MS);
  if (life === undefined) return [];
  // Members receive the new certificate automatically.
  const pinning = [...pins].flatMap(([origin, { isMember }]) => (isMember ? [] : [origin]));
  const renewed = [
    run("renew-replication-certificate", "--now"),
    ...(pins.size > 0 && pinning.length === 0
      ? []
      : [run("show-replication-certificate"), ...pinnedThere(pinning, me)]),
  ];
  const remedies = {
    "not-yet-valid": isClockBehind
      ? oneWay(doing("set-clock", "correct this machine's clock, which is behind"))
      : setClockOr("behind", renewed),
    expired: setClockOr("ahead", renewed),
    // Connected partners receive the new certificate automatically.
    expiring: oneWay(run("renew-replication-certificate")),
  };
  const message = `This node's certificate ${life.text}.`;
  return [conditionOf("certificate", `own-certificate-${life.stage}`, message, remedies[life.stage])];
};

const pinConditions = (
  origin: string,
  { accepted, isOutdated }: PinFacts,
  { own, isStopped }: KnownCertificates,
  nowMs: number,
): Condition[] => {
  const condition = (code: ConditionCode, message: string, remedy: Remedy): Condition[] => [
    conditionOf({ origin }, code, message, remedy),
  ];
  const pinned = pinnedHere(origin, isStopped);
  const theirs = accepted.filter(({ fingerprintSha256 }) => fingerprintSha256 !== own?.fingerprintSha256);
  if (theirs.length < accepted.length)
    return condition(
      "own-certificate-pinned",
      `The certificate pinned for ${origin} is this node's own certificate.`,
      pinned,
    );
  const last = theirs.toSorted((one, other) => one.notAfterMs - other.notAfterMs).at(-1);
  if (last === undefined) return [];
  // One valid certificate is enough, because a partner has two certificates only during a renewal.
  const isAnyValid = theirs.some(({ notBeforeMs, notAfterMs }) => notBeforeMs <= nowMs && nowMs < notAfterMs);
  const life = stageOf(isAnyValid ? { ...last, notBeforeMs: 0 } : last, nowMs, EXPIRY_NOTICE_MS);
  if (life) {
    const renewed = renewedThere(origin, isStopped);
    const remedies = {
      "not-yet-valid": [
        { when: "if either machine's clock is wrong", steps: [doing("set-clock", "correct the clock", origin)] },
        { when: "if both clocks are correct", steps: renewed.flatMap(({ steps }) => steps) },
      ],
      expired: renewed,
      expiring: oneWay(runOn(origin, "renew-replication-certificate")),
    };
    return condition(`pin-${life.stage}`, `The certificate of ${origin} ${life.text}.`, remedies[life.stage]);
  }
  if (!isOutdated) return [];
  const message = `${origin} has renewed its certificate, but this node's server.toml still pins an old one.`;
  return condition("pin-outdated", message, pinned);
};

const sharedPins = ({ pins, isStopped }: KnownCertificates): Condition[] => {
  const first = new Map<string, string>();
  return [...pins].flatMap(([origin, { accepted }]) =>
    accepted.flatMap(({ fingerprintSha256 }) => {
      const other = first.get(fingerprintSha256) ?? origin;
      first.set(fingerprintSha256, other);
      if (other === origin) return [];
      const message = `${origin} and ${other} have the same pinned certificate, ${fingerprintSha256}.`;
      const steps = [origin, other].flatMap((one) => pinnedHere(one, isStopped).flatMap((way) => way.steps));
      // Reload only once, after both changes.
      const isLast = (index: number): boolean => index === steps.length - 1;
      const once = steps.filter(({ act, on }, index) => act !== "run" || on !== undefined || isLast(index));
      return [conditionOf({ origin }, "pin-shared", message, oneWay(...once))];
    }),
  );
};
