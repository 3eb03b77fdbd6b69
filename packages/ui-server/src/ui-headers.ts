import { secureHeaders } from "hono/secure-headers";

const NOTHING = ["'none'"];
const OWN = ["'self'"];

/**
 * Sets a content security policy that allows scripts, styles, images, fonts and data only from the UI's own origin, and
 * forbids inline code and framing.
 */
export const uiHeaders = secureHeaders({
  contentSecurityPolicy: {
    defaultSrc: NOTHING,
    scriptSrc: OWN,
    styleSrc: OWN,
    imgSrc: OWN,
    fontSrc: OWN,
    connectSrc: OWN,
    baseUri: NOTHING,
    formAction: NOTHING,
    frameAncestors: NOTHING,
    requireTrustedTypesFor: ["'script'"],
    trustedTypes: NOTHING,
  },
  xFrameOptions: "DENY",
  crossOriginOpenerPolicy: "same-origin",
  crossOriginResourcePolicy: "same-origin",
  referrerPolicy: "no-referrer",
  // HSTS has no effect on plain HTTP over loopback.
  strictTransportSecurity: false,
});
