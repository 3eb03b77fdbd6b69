import type { Command } from "@commander-js/extra-typings";
import { namedFile } from "@concordat/daemon/files";
import { EXIT_CODE } from "@concordat/system";
import { declareRootNeeds, defineCommand } from "./command-context.js";
import { examinationLines } from "./finding-lines.js";

export const addDoctor = (program: Command): void => {
  const command = program
    .command("doctor")
    .description(
      "Diagnose problems and explain how to fix them. Works whether the node is running or stopped. Exits with 6 if a problem degrades the node.",
    )
    .option("--upgrade", "Also check whether the running node is ready to be upgraded to this version.");
  declareRootNeeds(command, () => ({ isServing: true }));
  defineCommand(command, "concordat doctor", async ({ terminal, file, onWaiting }, { upgrade = false }) => {
    const { examine, examineForUpgrade } = await import("../doctor/examine.js");
    const examination = await (upgrade ? examineForUpgrade : examine)(file, onWaiting);
    const isDegraded = examination.findings.some(({ degrades }) => degrades);
    return {
      json: [examination],
      lines: [
        ...(upgrade && examination.findings.length > 0 ? [examination.verdict] : []),
        ...examinationLines(examination, terminal.style, namedFile(file)),
      ],
      exitCode: isDegraded ? EXIT_CODE.degraded : EXIT_CODE.ok,
    };
  });
};
