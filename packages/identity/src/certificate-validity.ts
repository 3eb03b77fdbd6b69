import type { Certificate } from "./certificate.js";

/**
 * The validity of a certificate at a given time. `remainingMs` is the time until it expires, and `startsInMs` is the
 * time until it becomes valid. Both are positive. `expiredForMs` is the time since it expired, and is 0 at
 * `notAfterMs`.
 */
export type CertificateValidity =
  | { readonly kind: "valid"; readonly remainingMs: number }
  | { readonly kind: "expired"; readonly expiredForMs: number }
  | { readonly kind: "not-yet-valid"; readonly startsInMs: number };

/**
 * Returns whether a certificate is valid at `nowMs`, which means `notBeforeMs <= nowMs < notAfterMs`.
 *
 * RFC 5280 includes the last second, but OpenSSL does not. This function follows OpenSSL, so that a certificate that it
 * reports as valid never fails a handshake as expired.
 */
export const certificateValidity = (
  certificate: Pick<Certificate, "notBeforeMs" | "notAfterMs">,
  nowMs: number,
): CertificateValidity => {
  if (nowMs < certificate.notBeforeMs) return { kind: "not-yet-valid", startsInMs: certificate.notBeforeMs - nowMs };
  if (nowMs >= certificate.notAfterMs) return { kind: "expired", expiredForMs: nowMs - certificate.notAfterMs };
  return { kind: "valid", remainingMs: certificate.notAfterMs - nowMs };
};
