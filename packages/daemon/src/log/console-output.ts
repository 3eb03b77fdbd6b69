import { Console } from "node:console";
import { Writable } from "node:stream";
import type { Logger } from "./logger.js";

/** Redirects libraries' console errors and Node.js warnings to the logger, so that stderr contains only log lines. */
export const logConsoleOutput = (logger: Logger): void => {
  const stderr = new Writable({
    decodeStrings: false,
    write: (text, _encoding, done) => {
      logger.warn({ event: "library_message" }, String(text).trimEnd());
      done();
    },
  });
  globalThis.console = new Console({ stdout: process.stdout, stderr });
  // Remove the default listener, which prints warnings as text.
  process.removeAllListeners("warning");
  process.on("warning", ({ name, message }) => logger.warn({ event: "library_message" }, `${name}: ${message}`));
};
