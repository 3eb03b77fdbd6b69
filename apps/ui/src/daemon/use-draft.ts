import { useState } from "preact/hooks";

/** The unsaved input of each form, so that a form shows its input again when it is reopened. */
const drafts = new Map<string, unknown>();

const askBeforeLeaving = (event: Event): void => event.preventDefault();

export const keepDraft = (form: string, draft: unknown): void => {
  if (draft === undefined) drafts.delete(form);
  else drafts.set(form, draft);
  // Drafts are lost when the page closes, so ask for confirmation while any exist.
  if (drafts.size > 0) addEventListener("beforeunload", askBeforeLeaving);
  else removeEventListener("beforeunload", askBeforeLeaving);
};

export const draftOf = <T>(form: string): T | undefined => drafts.get(form) as T | undefined;

/** Returns a form's draft and its setter. The draft is cleared only when the user saves or cancels. */
export const useDraft = <T>(form: string): readonly [T | undefined, (draft: T | undefined) => void] => {
  const [, setShown] = useState<T | undefined>();
  const set = (draft: T | undefined): void => {
    keepDraft(form, draft);
    setShown(draft);
  };
  return [draftOf<T>(form), set];
};
