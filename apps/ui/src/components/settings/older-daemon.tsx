import { CircleArrowUp } from "lucide-preact";
import { CommandLine } from "../command-line.js";
import { EmptyState } from "../empty-state.js";
import { useShell } from "../shell-context.js";

/** Explains that the running daemon is too old for a part of the web UI, and suggests a command to use instead. */
export const OlderDaemon = ({ command }: { readonly command?: string }) => {
  const { suffix } = useShell();
  return (
    <EmptyState
      icon={CircleArrowUp}
      title="The running daemon is too old for this page"
      action={command !== undefined && <CommandLine command={`${command}${suffix}`} />}
    >
      Restart the node with this version of Concordat{command === undefined ? "." : ", or use the command line."}
    </EmptyState>
  );
};
