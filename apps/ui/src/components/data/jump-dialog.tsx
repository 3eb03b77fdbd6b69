import { Search } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { DataApi } from "../../daemon/data-api.js";
import { goTo } from "../../daemon/use-route.js";
import { EntryFinder } from "./entry-finder.js";

/** Renders the dialog for finding any entry. Ctrl+K or ⌘K opens it on every page. */
export const JumpDialog = ({ api }: { readonly api: DataApi }) => {
  const [isOpen, setOpen] = useState(false);
  const [text, setText] = useState("");
  const element = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.key.toLowerCase() !== "k" || !(event.ctrlKey || event.metaKey) || event.shiftKey || event.altKey)
        return;
      event.preventDefault();
      setOpen(true);
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  useEffect(() => {
    // `showModal` also focuses the first input.
    if (isOpen) element.current?.showModal();
  }, [isOpen]);
  const close = (): void => {
    element.current?.close();
    setText("");
    setOpen(false);
  };
  return (
    <>
      <button type="button" class="find" aria-keyshortcuts="Control+K" onClick={() => setOpen(true)}>
        <Search />
        Find <kbd>Ctrl K</kbd>
      </button>
      {isOpen && (
        <dialog ref={element} class="jump" aria-label="Find an entry" onCancel={close}>
          <EntryFinder
            api={api}
            label="Find an entry by name, number or keyword"
            text={text}
            onText={setText}
            onChoose={({ uuid }) => {
              close();
              goTo({ view: "entry", uuid });
            }}
          />
          <div class="buttons">
            <button type="button" onClick={close}>
              Close
            </button>
          </div>
        </dialog>
      )}
    </>
  );
};
