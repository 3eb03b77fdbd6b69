import { doing, type Remedy, type Step } from "@concordat/http-api/json";

/** The steps that replace the commands for a daemon's process. */
const PROCESS_STEPS: Readonly<Record<string, Step>> = {
  "concordat server": doing("restart", "start the application"),
  "concordat stop": doing("replace-program", "stop the application"),
  "concordat reload": doing("restart", "restart the application"),
};

/** Adapts a remedy to a node that runs inside an application, and so has neither a daemon nor a configuration file. */
export const rewordForApplication = (remedy: Remedy): Remedy =>
  remedy.map((way) => ({ ...way, steps: way.steps.map(rewordStep) }));

const rewordStep = (step: Step): Step => {
  const { act, argv = [], on, words = "" } = step;
  if (on !== undefined) return step;
  if (act === "run") return PROCESS_STEPS[argv.join(" ")] ?? step;
  const reworded = words
    .replace(/(in|into|from) (this node's )?server\.toml/, "$1 the application's options")
    .replace("the daemon", "the application")
    .replace("db_path", "the data directory");
  return { ...step, words: reworded };
};
