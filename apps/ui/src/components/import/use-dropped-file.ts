import { useEffect, useRef } from "preact/hooks";

/** Calls `onFile` when the user drops a file anywhere on the page, unless a dialog or a file input takes the drop. */
export const useDroppedFile = (onFile: ((file: File) => void) | undefined): void => {
  const latest = useRef(onFile);
  latest.current = onFile;
  useEffect(() => {
    const onDrag = (event: DragEvent): void => {
      const isTaken = (event.target as Element).closest("dialog, input[type=file]") !== null;
      if (latest.current === undefined || isTaken || !event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      const [file] = event.dataTransfer.files;
      if (event.type === "drop" && file) latest.current(file);
    };
    addEventListener("dragover", onDrag);
    addEventListener("drop", onDrag);
    return () => {
      removeEventListener("dragover", onDrag);
      removeEventListener("drop", onDrag);
    };
  }, []);
};
