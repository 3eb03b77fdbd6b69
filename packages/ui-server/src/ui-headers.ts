import { secureHeaders } from "hono/secure-headers";

const NOTHING = ["'none'"];
const OWN = ["'self'"];

/** Lets the page load scripts, styles, images and data only from its own address. Forbids inline code and frames. */
export const uiHeaders = secureHeaders({
  contentSecurityPolicy: {
    defaultSrc: NOTHING,
    scriptSrc: OWN,
    styleSrc: OWN,
    imgSrc: OWN,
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
  // Useless on a loopback address with plain HTTP.
  strictTransportSecurity: false,
});
