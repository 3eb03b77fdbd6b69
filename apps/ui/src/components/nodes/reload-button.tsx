import type { ReloadAnswer } from "@concordat/cli";
import { FileCog } from "lucide-preact";
import { useState } from "preact/hooks";
import { TWINS } from "../../model/command-twin.js";
import { ActionButton } from "../action-button.js";
import { useShell } from "../shell-context.js";

export const ReloadButton = () => {
  const { daemon, suffix } = useShell();
  const [preview, setPreview] = useState<readonly string[] | undefined>();
  const readPreview = (): Promise<readonly string[]> =>
    daemon.reload({ dryRun: true }).then(previewLines, (error: Error) => [`Failed: ${error.message}`]);
  const look = async (): Promise<void> => {
    setPreview(undefined);
    setPreview(await readPreview());
  };
  const reload = async (): Promise<readonly string[]> => {
    const now = await readPreview();
    setPreview(now);
    if (preview && now.join("\n") !== preview.join("\n"))
      throw new Error("Nothing was reloaded, because server.toml has changed again. Check the new preview.");
    return outcomeLines(await daemon.reload({ dryRun: false }));
  };
  return (
    <ActionButton
      icon={FileCog}
      label="Reload configuration…"
      title="Reload the configuration"
      command={TWINS.reload(suffix)}
      action="Reload"
      run={reload}
      onOpen={() => void look()}
    >
      <p>
        The daemon will reread server.toml and apply every change that does not require a restart. If the file has
        errors, nothing is applied.
      </p>
      {preview && <pre class="preview">{preview.join("\n")}</pre>}
    </ActionButton>
  );
};

const previewLines = (answer: ReloadAnswer): readonly string[] => {
  if (answer.kind === "invalid") return ["The file has errors:", ...answer.issues];
  return answer.lines.length === 0 ? ["Nothing would change."] : answer.lines;
};

const outcomeLines = (answer: ReloadAnswer): readonly string[] => {
  if (answer.kind === "invalid")
    return ["The configuration was not reloaded, because the file has errors:", ...answer.issues];
  const { changed, restartNeeded } = answer;
  return [
    changed.length === 0 ? "Reloaded: nothing changed." : `Reloaded: ${changed.join(", ")} changed.`,
    ...(restartNeeded.length === 0 ? [] : [`Restart the node to apply the changes to ${restartNeeded.join(", ")}.`]),
  ];
};
