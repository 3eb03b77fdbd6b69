import { expect, it } from "vitest";
import { gridStep } from "./grid-key.js";

const NONE = { shiftKey: false, ctrlKey: false, metaKey: false, altKey: false };
const steps = (keys: string, isEditing: boolean, hasLines = false): readonly (string | undefined)[] =>
  keys.split(" ").map((key) => {
    const step = gridStep({ ...NONE, key }, isEditing, hasLines);
    return step && `${step.act} ${step.rows} ${step.columns}`;
  });

it("maps key presses to cell navigation, opening a cell for editing, and text input", () => {
  expect(steps("ArrowUp ArrowRight End Enter F2 7 Tab Escape", false)).toEqual([
    "move -1 0",
    "move 0 1",
    "move 0 Infinity",
    "edit 0 0",
    "edit 0 0",
    "type 0 0",
    undefined,
    undefined,
  ]);
});

it("exits the cell editor on Enter or Tab, and lets the input field handle editing keys", () => {
  expect(steps("Enter Tab ArrowDown ArrowLeft Escape a", true)).toEqual([
    "move 1 0",
    "edit 0 1",
    "move 1 0",
    undefined,
    "cancel 0 0",
    undefined,
  ]);
  expect(steps("ArrowDown", true, true)).toEqual([undefined]);
  expect(gridStep({ ...NONE, key: "Tab", shiftKey: true }, true)).toEqual({ act: "edit", rows: 0, columns: -1 });
  expect(gridStep({ ...NONE, key: "z", ctrlKey: true }, false)).toBeUndefined();
});
