export { type CommandLineOptions, runCommandLine } from "./command-line.js";
export type { Overview, ShownFinding, ShownStep, ShownWay } from "./ui/ui-overview.js";
export type { ReloadAnswer } from "./ui/ui-reload.js";
