import type { ReactNode } from "react";

export const NoteForm = ({ action }: { readonly action: (form: FormData) => Promise<void> }): ReactNode => (
  <form action={action}>
    <input name="text" aria-label="New note" placeholder="New note" required />
    <button type="submit">Add</button>
  </form>
);
