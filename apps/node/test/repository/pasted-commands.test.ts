import { expect, it } from "vitest";
import { findPasteHazards } from "../../../../scripts/testing/paste-hazards.js";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

const SHELL_BLOCK = /^ *```(?:sh|bash|zsh|shell|console)\n(.*?)^ *```$/gms;
const INLINE_COMMAND = /`((?:concordat|curl|docker|git|kubectl|node|npm|npx|pnpm|psql|systemctl) [^`]+)`/g;

it.each([
  "npm test # runs the tests",
  "# At headquarters, in the shop's folder\nnpm test",
  "curl http://localhost/v1/entries?kind=product",
  "curl 'http://localhost/v1/entries'?kind=product",
  "concordat invite --gives shop-*",
  "scp root@hq:/root/* .",
  "jq .entries[0]",
  "concordat join <token>",
  'echo "Done!now"',
  'curl "$HOST:health"',
  "for path in a b; do ls; done",
])("%j cannot be pasted", (script) => {
  expect(findPasteHazards(script)).toHaveLength(1);
});

it.each([
  "curl \"$URL/v1/entries?kind=product\" | jq '.entries[0] # first'",
  "cp deploy/*.service /etc/systemd/system; echo $? $!",
  "cat > hook <<'EOF'\n#!/bin/sh\nEOF",
  '[ "$a" != b ] && sort < in > out',
])("%j can be pasted", (script) => {
  expect(findPasteHazards(script)).toEqual([]);
});

it("every command in the manual can be pasted into an interactive zsh or bash", () => {
  const hazards = REPOSITORY_FILES.filter((file) => file.endsWith(".md")).flatMap((file) => {
    // In a table, a backslash protects the pipe from Markdown.
    const text = textOfFile(file).replaceAll("\\|", "|");
    const scripts = [...text.matchAll(SHELL_BLOCK), ...text.matchAll(INLINE_COMMAND)];
    return scripts.flatMap(([, script = ""]) => findPasteHazards(script).map((hazard) => `${file}: ${hazard}`));
  });
  expect(hazards).toEqual([]);
});
