import { useState } from "preact/hooks";

type Choices = Readonly<Record<string, boolean>>;

/**
 * Returns the columns that the user has shown or hidden, and a setter. The choices are kept per kind in local storage.
 */
export const useColumns = (kind: string | undefined): readonly [Choices, (name: string, isShown: boolean) => void] => {
  const place = `columns of ${kind ?? ""}`;
  const [choices, setChoices] = useState<Choices>(() => {
    try {
      return Object(JSON.parse(localStorage.getItem(place) ?? "{}")) as Choices;
    } catch {
      return {};
    }
  });
  const choose = (name: string, isShown: boolean): void => {
    const chosen = { ...choices, [name]: isShown };
    setChoices(chosen);
    localStorage.setItem(place, JSON.stringify(chosen));
  };
  return [choices, choose];
};
