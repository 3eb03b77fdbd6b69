import { X } from "lucide-react";
import type { ReactNode } from "react";

const showModal = (dialog: HTMLDialogElement | null) => dialog?.showModal();

export const Dialog = ({ title, onClose, children }: { title: string; onClose: () => void; children: ReactNode }) => (
  // React also passes on the event of a dialog inside this one.
  <dialog ref={showModal} aria-label={title} onClose={(event) => event.target === event.currentTarget && onClose()}>
    <form method="dialog" className="row">
      <h2 className="grow">{title}</h2>
      <button type="submit" className="round" aria-label="Close">
        <X />
      </button>
    </form>
    {children}
  </dialog>
);
