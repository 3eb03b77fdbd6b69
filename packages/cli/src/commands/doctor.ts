import type { Command } from "@commander-js/extra-typings";
import { EXIT_CODE } from "@concordat/system";
import { defineCommand } from "./command-context.js";
import { examinationLines } from "./finding-lines.js";

export const addDoctor = (program: Command): void => {
  const command = program
    .command("doctor")
    .description(
      "print the node's problems, what they mean and how to solve them, with the node running or stopped; exits 6 if a problem degrades the node",
    )
    .option("--upgrade", "before the node is stopped: also whether it is ready to run this version of the program");
  defineCommand(command, "concordat doctor", async ({ terminal, file }, { upgrade = false }) => {
    const { examine, examineForUpgrade } = await import("../doctor/examine.js");
    const examination = await (upgrade ? examineForUpgrade : examine)(file);
    const isDegraded = examination.findings.some(({ degrades }) => degrades);
    return {
      json: [examination],
      lines: [
        ...(upgrade && examination.findings.length > 0 ? [examination.verdict] : []),
        ...examinationLines(examination, terminal.style),
      ],
      exitCode: isDegraded ? EXIT_CODE.degraded : EXIT_CODE.ok,
    };
  });
};
