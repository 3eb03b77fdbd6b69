import { expect, test } from "vitest";
import { parseConfig } from "./parse-config.js";
import { renderConfig } from "./render-config.js";
import { withAttributes } from "./with-attributes.js";

const attributesIn = (text: string) => {
  const result = parseConfig(Buffer.from(text), { file: "server.toml", directory: "/" });
  return result.ok ? { ...result.config.attributes } : result.errors;
};

const PLAIN = { merge: "register", index: false, unique: false, reference: false, required: false };

test("replaces the attribute tables with another node's schema and leaves all other lines unchanged", () => {
  const before = `${renderConfig({ origin: "repl://a.example:8444" })}
[attributes.name] # ours
unique = true

[backup]
keep = 3
`;
  const rules = { name: ["index"], 'straße "1"': ["merge=set", "required"] };
  const after = withAttributes(before, rules);
  expect(after).toContain("[backup]\nkeep = 3\n");
  expect(after).not.toContain("ours");
  expect(attributesIn(after)).toEqual({
    name: { ...PLAIN, index: true },
    'straße "1"': { ...PLAIN, merge: "set", required: true },
  });
  expect(withAttributes(after, rules)).toBe(after);
});
