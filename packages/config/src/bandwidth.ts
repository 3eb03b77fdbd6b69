const BITS: Readonly<Record<string, number>> = { kbit: 1e3, Mbit: 1e6, Gbit: 1e9 };

/**
 * The minimum bandwidth limit. At a lower rate, sending a single replication message would take longer than the
 * partner's timeout.
 */
const BITS_PER_SECOND_MIN = 256e3;

export type BandwidthResult =
  { readonly ok: true; readonly bytesPerSecond: number } | { readonly ok: false; readonly reason: string };

/**
 * Parses a bandwidth such as `"10 Mbit/s"` into bytes per second. The unit is kbit/s, Mbit/s or Gbit/s.
 *
 * @internal
 */
export const parseBandwidth = (text: string): BandwidthResult => {
  const [, digits, unit = ""] = /^(\d{1,9}(?:\.\d{1,6})?) ?([kMG]bit)\/s$/.exec(text) ?? [];
  if (digits === undefined) return { ok: false, reason: "expected a number and a unit (kbit/s, Mbit/s or Gbit/s)" };
  const bitsPerSecond = Number(digits) * (BITS[unit] as number);
  if (bitsPerSecond < BITS_PER_SECOND_MIN) return { ok: false, reason: "replication needs at least 256 kbit/s" };
  return { ok: true, bytesPerSecond: Math.round(bitsPerSecond / 8) };
};

/**
 * Formats a bandwidth in Mbit/s, in the form that `parseBandwidth` accepts.
 *
 * @internal
 */
export const formatBandwidth = (bytesPerSecond: number): string => `${(bytesPerSecond * 8) / 1e6} Mbit/s`;
