import { relative } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** A Vitest reporter that prints one line for each finished file, so that several packages can share a terminal. */
// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter through its default export.
export default class ProgressReporter {
  onTestModuleEnd(module) {
    const seconds = (module.diagnostic().duration / 1_000).toFixed(1);
    process.stdout.write(`${module.state().padEnd(7)} ${relative(root, module.moduleId)} (${seconds} s)\n`);
    for (const test of module.children.allTests("failed"))
      process.stdout.write(`        ${test.fullName}: ${test.result().errors[0]?.message.split("\n")[0]}\n`);
  }

  /** Prints the errors that belong to no test, because the JSON report omits them. */
  onTestRunEnd(_modules, errors) {
    for (const error of errors) process.stdout.write(`Unhandled error: ${error.stack ?? error.message}\n`);
  }
}
