import { constants } from "node:os";
import { describe, expect, it, onTestFinished } from "vitest";
import { isWindows } from "../../../scripts/testing/platform-limits.js";
import { effectiveMode, isDiskFull, shellWord } from "./operating-system.js";

const pretend = (platform: NodeJS.Platform): void => {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: real }));
};

describe("shellWord", () => {
  it.each<[NodeJS.Platform, string, string]>([
    ["linux", "/etc/server.toml", "/etc/server.toml"],
    ["linux", "it's", "'it'\\''s'"],
    ["linux", "a\\b", "'a\\b'"],
    ["win32", "C:\\data\\server.toml", "C:\\data\\server.toml"],
    ["win32", "--discard-local-changes", "--discard-local-changes"],
    ["win32", "C:\\Program Files\\$a", "'C:\\Program Files\\$a'"],
    ["win32", "it's it\u2019s", "'it''s it\u2019\u2019s'"],
    ["win32", "north,south", "'north,south'"],
    ["win32", "@till", "'@till'"],
    ["win32", "-a.b", "'-a.b'"],
  ])("on %s, quotes %s as %s", (platform, word, quoted) => {
    pretend(platform);
    expect(shellWord(word)).toBe(quoted);
  });
});

describe("isDiskFull", () => {
  it.each<[NodeJS.Platform, object, boolean]>([
    ["linux", { code: "ENOSPC" }, true],
    ["linux", { code: constants.errno.ENOSPC }, true],
    ["linux", { code: 112 }, false],
    ["win32", { code: "ENOSPC", errno: -4055 }, true],
    ["win32", { code: 112 }, true],
    ["win32", { code: 28 }, false],
  ])("on %s, isDiskFull(%o) returns %s", (platform, error, isFull) => {
    pretend(platform);
    expect(isDiskFull(error)).toBe(isFull);
  });

  // Node.js on Windows has no number for EDQUOT.
  it.skipIf(isWindows)("recognizes an exceeded disk quota by its error number alone", () => {
    expect(isDiskFull({ code: "UNKNOWN", errno: -constants.errno.EDQUOT })).toBe(true);
  });
});

describe("effectiveMode", () => {
  it.each<[NodeJS.Platform, number]>([
    ["linux", 0o666],
    ["darwin", 0o666],
    ["win32", 0o600],
  ])("keeps the permission bits for other users only on systems that enforce them (%s)", (platform, mode) => {
    pretend(platform);
    expect(effectiveMode(0o666)).toBe(mode);
  });
});
