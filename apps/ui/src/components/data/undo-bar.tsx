import { Undo2, X } from "lucide-preact";
import { useEffect, useRef } from "preact/hooks";
import { goTo } from "../../daemon/use-route.js";
import { Button } from "../button.js";
import { CommandLine } from "../command-line.js";
import { useData } from "./data-context.js";

const INPUTS = "input:not([type=checkbox], [type=file]), textarea, .editor *";
const FORMS = ".entry-form, dialog[open]";

/** Shows the user's last action with the equivalent command and an Undo button. Ctrl+Z also undoes the action. */
export const UndoBar = () => {
  const { acts, command } = useData();
  const { last, note } = acts;
  const undo = async (): Promise<void> => {
    const [change, ...others] = (await acts.undo())?.changes ?? [];
    // After undoing a deletion, open the restored entry so that the user can see it.
    if (change?.after === undefined && change?.before && others.length === 0)
      goTo({ view: "entry", uuid: change.uuid });
  };
  const latest = useRef(undo);
  latest.current = undo;
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const isUndo =
        event.key.toLowerCase() === "z" && (event.ctrlKey || event.metaKey) && !event.shiftKey && !event.altKey;
      // An input has its own undo history. While a form or a dialog is open, the user means a mistake in that form.
      const isEditing = (event.target as Element).matches(INPUTS) || document.querySelector(FORMS) !== null;
      if (!isUndo || isEditing) return;
      event.preventDefault();
      void latest.current();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  const isEmpty = last === undefined && note === undefined;
  return (
    // Render the element even when it is empty, because screen readers only announce changes to existing elements.
    <aside aria-label="Last action" class={isEmpty ? "unseen" : "undo-bar"}>
      <p role="status">
        {note} {last && <bdi class={note === undefined ? "" : "hint"}>{last.words}.</bdi>}{" "}
        {note === undefined && last?.warning !== undefined && <bdi class="left-alone">{last.warning}</bdi>}
      </p>
      {last && (
        <>
          {last.command !== undefined && <CommandLine command={last.command} isValue={command.isProgram} />}
          <Button icon={Undo2} isSmall aria-keyshortcuts="Control+Z" onClick={() => void undo()}>
            Undo
          </Button>
        </>
      )}
      {!isEmpty && <Button variant="quiet" icon={X} title="Dismiss" aria-label="Dismiss" onClick={acts.dismiss} />}
    </aside>
  );
};
