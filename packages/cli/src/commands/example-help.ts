import { systemShell } from "@concordat/storage/operating-system";
import { exampleFor } from "@concordat/storage/shell-quoting";

/**
 * Returns the example section of a command's help, written for this system's shell. `examples` contains one command per
 * line.
 */
export const exampleHelp = (examples: string): string =>
  ["\nExample:", ...examples.split("\n").map((example) => exampleFor(systemShell(), example))].join("\n  ");
