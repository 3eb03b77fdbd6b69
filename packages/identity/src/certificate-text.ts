import { IdentityError } from "./identity-error.js";
import { decodeBase64, decodePem } from "./pem.js";

export const CERTIFICATE_LABEL = "CERTIFICATE";

/** Decodes base64, base64url or PEM to DER, ignoring white space. Throws `certificate_malformed` for invalid input. */
export const decodeCertificateText = (text: string): Uint8Array => {
  if (!text.includes("-----")) {
    const bytes = decodeBase64(text);
    if (bytes === undefined)
      throw malformed("The certificate is not valid base64, base64url or PEM. Check that it was copied completely.");
    return bytes;
  }
  const blocks = decodePem(text);
  const block = blocks?.[0];
  if (block === undefined) throw malformed("The certificate is not valid PEM. Check that it was copied completely.");
  if (blocks?.some(({ label }) => label.endsWith("PRIVATE KEY"))) {
    throw malformed(
      "The PEM text contains a private key, which must never leave its node. Provide only the certificate.",
    );
  }
  if (blocks?.length !== 1 || block.label !== CERTIFICATE_LABEL) {
    throw malformed(
      `Expected one CERTIFICATE block in the PEM text, but found ${blocks?.map(({ label }) => label).join(" and ")}.`,
    );
  }
  return block.bytes;
};

const malformed = (message: string): IdentityError => new IdentityError("certificate_malformed", message);
