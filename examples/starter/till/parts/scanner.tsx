// A barcode scanner is a keyboard that types an SKU, and then presses Enter.
import { createContext, type ReactNode, use, useEffect, useState } from "react";
import { createPortal } from "react-dom";

const ReportContext = createContext((_text?: string): void => {});

/** Returns a function that tells the cashier about a scan that the till has not used. */
export const useScanReport = () => use(ReportContext);

/** Returns whether a key types a character that no field would receive. */
export const isStrayCharacter = ({ key, ctrlKey, metaKey }: KeyboardEvent): boolean =>
  /^\S$/.test(key) && !ctrlKey && !metaKey && !document.activeElement?.matches(FIELDS);

const FIELDS = "input:not([type=checkbox], [type=radio]), select, textarea";

export const findOpenDialog = (): Element | undefined => [...document.querySelectorAll("dialog[open]")].at(-1);

/** Reports each scan that no field has received, and keeps its Enter from pressing the button that has the focus. */
export const Scanner = ({ children }: { children: ReactNode }) => {
  const [notice, setNotice] = useState<{ text: string; dialog: Element | undefined }>();
  const [report] = useState(() => (text?: string) => {
    const dialog = findOpenDialog();
    const advice = dialog ? "Close this dialog, and scan again." : "Open the till, and scan again.";
    setNotice({ text: text ?? `The scanned product was not added. ${advice}`, dialog });
  });

  useEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    let isScanning = false;
    const onKey = (event: KeyboardEvent): void => {
      if (isStrayCharacter(event)) isScanning = true;
      else if (isScanning && (event.key === "Enter" || event.key === " ")) {
        event.preventDefault();
        if (event.key === " ") return;
        isScanning = false;
        report();
      } else if (event.key === "Tab" || event.key === "Escape") isScanning = false;
    };
    const onClick = (): void => {
      isScanning = false;
      setNotice(undefined);
    };
    addEventListener("keydown", onKey, { signal });
    addEventListener("click", onClick, { signal });
    return () => listening.abort();
  }, [report]);

  return (
    <ReportContext value={report}>
      {children}
      {notice &&
        createPortal(
          <p role="alert" className="scan-notice">
            {notice.text}
          </p>,
          // An open dialog covers the page, and hides the page from screen readers.
          notice.dialog ?? document.querySelector("main") ?? document.body,
        )}
    </ReportContext>
  );
};
