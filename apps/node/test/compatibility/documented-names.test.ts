import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { findUnannouncedRemovals, type Names, readNames } from "../released/documented-names.js";

const ROOT = new URL("../../../../", import.meta.url);

it("every name that the manual of 2.0.0 shows still exists, or the changelog names it", () => {
  const documented: Names = JSON.parse(
    readFileSync(new URL("../released/88e72a6/documented-names.json", import.meta.url), "utf8"),
  );
  const [laterChanges = ""] = readFileSync(new URL("CHANGELOG.md", ROOT), "utf8").split(/^## 2\.0\.0 /m);
  expect(findUnannouncedRemovals(documented, readNames(fileURLToPath(ROOT)), laterChanges)).toEqual([]);
});

describe("the check of the documented names", () => {
  const documented: Names = {
    exports: ["concordat serve", "concordat openReplica", "concordat/old inspect"],
    commands: ["backup", "backup --force", "take-rules", "take-rules --json"],
    routes: ["GET /v1/status", "POST /v1/status"],
    words: ["pullNow", "rules_differ"],
  };
  const current: Names = {
    exports: ["concordat openReplica", "concordat/new serve"],
    commands: ["backup", "restore", "restore --force"],
    routes: ["GET /v1/status"],
    words: ["pullNow"],
  };

  it("reports each removed name, even if the changelog mentions it in prose or mentions only its owner", () => {
    const changelog = "`concordat backup` can no longer serve or inspect, with or without --force.";
    expect(findUnannouncedRemovals(documented, current, changelog)).toEqual([
      "concordat serve",
      "concordat/old inspect",
      "backup --force",
      "take-rules",
      "take-rules --json",
      "POST /v1/status",
      "rules_differ",
    ]);
  });

  it("accepts a removal that the changelog names", () => {
    const changelog =
      "`serve`, `concordat/old`, `--force`, `take-rules`, `POST /v1/status` and `rules_differ` are gone.";
    expect(findUnannouncedRemovals(documented, current, changelog)).toEqual([]);
  });
});
