import { mkdir, mkdtemp, open, readFile, rename, rm, writeFile } from "node:fs/promises";
import { createConnection } from "node:net";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import { expect, test } from "vitest";
import { isWindows } from "../../../../scripts/testing/platform-limits.js";
import { describeFailure } from "./describe-failure.js";

const failureOf = async (attempt: Promise<unknown>) =>
  describeFailure(
    await attempt.then(
      () => undefined,
      (error: unknown) => error,
    ),
  );

test("describes operating system errors in plain English, and includes the error code", async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-system-reason-"));
  try {
    const [file, folder] = [join(directory, "file"), join(directory, "folder")];
    await writeFile(file, "");
    await mkdir(folder);
    const connecting = new Promise((_, reject) => createConnection(join(directory, "socket")).on("error", reject));
    const failures = await Promise.all([
      failureOf(readFile(folder)),
      failureOf(rename(file, folder)),
      failureOf(open(join(file, "below"), "r")),
      failureOf(readFile(join(directory, "nothing"))),
      failureOf(connecting),
    ]);
    expect(failures.map(({ code, message }) => [code, message.replaceAll(directory, "").replaceAll(sep, "/")])).toEqual(
      [
        ["EISDIR", "Cannot read: it is a directory (EISDIR)."],
        isWindows
          ? ["EPERM", "Cannot rename /file: operation not permitted (EPERM)."]
          : ["EISDIR", "Cannot rename /file: it is a directory (EISDIR)."],
        isWindows
          ? ["ENOENT", "Cannot open /file/below: no such file or directory (ENOENT)."]
          : ["ENOTDIR", "Cannot open /file/below: part of the path is not a directory (ENOTDIR)."],
        ["ENOENT", "Cannot open /nothing: no such file or directory (ENOENT)."],
        ["ENOENT", "Cannot connect /socket: no such file or directory (ENOENT)."],
      ],
    );
  } finally {
    await rm(directory, { recursive: true });
  }
});
