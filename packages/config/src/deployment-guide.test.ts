import { expect, test } from "vitest";
import { certificateA } from "../test/certificates.js";
import { manualPartner, nodeSetup, primaryPartner, secondaryPartner } from "../test/deployment-guide.js";
import { acknowledgementLine } from "./acknowledgement.js";
import { parseConfig } from "./parse-config.js";

const parse = (text: string) => parseConfig(text, { file: "server.toml", directory: "/srv/a" });
const acknowledged = nodeSetup.replace("\nACK_HERE\n", `\n${acknowledgementLine}\n`);

/** Fills in the placeholders of a snippet from Kanidm's deployment guide, as a reader would. */
const followed = (partner: string): string =>
  partner
    .replace("[replication]\n# ...\n", acknowledged)
    .replace(/origin_of_([AB]):port/, "origin_of_$1:8445")
    .replace(/MII\.\.\. <[^>]*>/, certificateA);

test("parses the node setup from Kanidm's guide once the acknowledgement is filled in", () => {
  expect(parse(acknowledged)).toMatchObject({
    ok: true,
    config: {
      replication: {
        origin: { text: "repl://localhost:8444" },
        bindAddress: { host: "127.0.0.1", port: 8444 },
        partners: [],
      },
    },
  });
});

test("parses the node setup from later editions of Kanidm's guide, which omit the acknowledgement", () => {
  const later = nodeSetup.replace(/# To proceed[\s\S]*ACK_HERE\n\n/, "");
  expect(later).not.toMatch(/ack/i);
  expect(parse(later)).toEqual(parse(acknowledged));
});

test("reports a leftover ACK_HERE placeholder once, and suggests its replacement", () => {
  const result = parse(nodeSetup);
  expect(result.ok ? [] : result.errors).toMatchObject([
    { line: 7, column: 1, code: "replication_not_acknowledged", text: "ACK_HERE", suggestion: acknowledgementLine },
  ]);
});

test.each([
  ["manual", manualPartner, "repl://origin_of_a:8445", false],
  ["secondary", secondaryPartner, "repl://origin_of_a:8445", true],
  ["primary", primaryPartner, "repl://origin_of_b:8445", false],
])("parses the %s partner example from Kanidm's guide", (_, snippet, text, automaticRefresh) => {
  const certificates = [new Uint8Array(Buffer.from(certificateA, "base64"))];
  const result = parse(followed(snippet));
  expect(result.ok && result.config.replication?.partners).toEqual([
    {
      type: "mutual-pull",
      origin: { text, host: text.slice(7, -5), port: 8445 },
      certificates,
      acceptRenewedCertificates: true,
      automaticRefresh,
    },
  ]);
});

test("reports the position of each placeholder that was not filled in", () => {
  const result = parse(manualPartner.replace("[replication]\n# ...\n", acknowledged));
  expect(result.ok ? [] : result.errors).toMatchObject([
    { line: 15, column: 14, code: "invalid_origin", text: '"repl://origin_of_A:port"' },
    { line: 17, column: 16, code: "invalid_certificate" },
  ]);
});
