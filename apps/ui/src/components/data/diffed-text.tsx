import { diffWordsWithSpace } from "diff";
import { useMemo } from "preact/hooks";

export interface DiffedTextProps {
  readonly text: string;
  /** The string to compare `text` with. */
  readonly other: string | undefined;
}

/** The time limit for computing a diff. A longer computation would freeze the page. */
const COMPARED_WITHIN_MS = 200;

/** Renders a string and highlights the words that are missing from the other string. */
export const DiffedText = ({ text, other }: DiffedTextProps) => {
  const parts = useMemo(
    () => (other === undefined ? undefined : diffWordsWithSpace(other, text, { timeout: COMPARED_WITHIN_MS })),
    [text, other],
  );
  if (parts === undefined) return <pre>{text}</pre>;
  const shown = parts.filter(({ removed }) => !removed);
  return <pre>{shown.map(({ added, value }) => (added ? <mark>{value}</mark> : value))}</pre>;
};
