import { doing, type Remedy, type Step } from "@concordat/http-api/json";

/** The steps that replace the commands that need a daemon. */
const APPLICATION_STEPS: Readonly<Record<string, Step>> = {
  "concordat server": doing("restart", "start the application"),
  "concordat stop": doing("replace-program", "stop the application"),
  "concordat reload": doing("restart", "restart the application"),
  "concordat join TOKEN": doing("edit-configuration", "call members.join(token) on the result of serve()"),
  "concordat join TOKEN --keep-local-changes": doing(
    "edit-configuration",
    "call members.join(token, { keepLocalChanges: true }) on the result of serve()",
  ),
  "concordat show-replication-certificate": doing(
    "pin-certificate",
    "print the `certificate` of the result of serve()",
  ),
};

/** Adapts a remedy to a node that runs inside an application, and so has neither a daemon nor a configuration file. */
export const rewordForApplication = (remedy: Remedy): Remedy =>
  remedy.map((way) => ({ ...way, steps: way.steps.map(rewordStep) }));

/** Replaces the mentions of `server.toml` with words that suit both a daemon and an application. */
export const rewordConfiguration = (text: string): string =>
  text.includes("server.toml")
    ? text
        .replace(/\b(in|into|from|to) (this node's )?server\.toml/g, "$1 the application's options")
        .replaceAll(" server.toml", " configuration")
        .replace(/ \[([^\]]+)\] /g, " `$1` ")
        .replace(/ table(s?)\b/g, " setting$1")
    : text;

const rewordStep = (step: Step): Step => {
  const { act, argv = [], on, words = "" } = step;
  if (act === "run") return (on === undefined && APPLICATION_STEPS[argv.join(" ")]) || step;
  const neutral = rewordConfiguration(words);
  // Another node may well be a daemon.
  if (on !== undefined) return { ...step, words: neutral };
  const own = neutral.replace("the daemon", "the application").replace("db_path", "the data directory");
  return { ...step, words: own.replace("[sync]", "jwtRights()").replace("edit concordat", "edit UNIT") };
};
