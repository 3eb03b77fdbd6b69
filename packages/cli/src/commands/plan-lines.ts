import type { QueryPlan } from "@concordat/replica";
import { shellWord } from "@concordat/storage/operating-system";
import { printable } from "../terminal/printable.js";

/** Describes a query plan. If the kind is known, an index suggestion includes the command that creates the index. */
export const planLines = (plan: QueryPlan, kind?: string): string[] => {
  const { orderBy, sorts, thenBy = [] } = plan;
  const order = `Sorted by:    ${[orderBy, ...thenBy].join(", ")}${sorts ? " (in memory)" : ""}`;
  return [...searchLines(plan, kind), order].map(printable);
};

const searchLines = (plan: QueryPlan, kind?: string): string[] => {
  const { answered, index, indexWith = [], references = [], suggestedIndex = {}, tried } = plan;
  const suggestions = Object.entries(suggestedIndex).map(([attribute, { indexWith: others, ordered }]) => {
    const setting = others ? `indexWith=${others.join()}` : ordered ? "ordered" : "index";
    return kind === undefined
      ? `${attribute} ${setting}`
      : `concordat schema set ${[`${kind}.${attribute}`, setting].map(shellWord).join(" ")}`;
  });
  return [
    `Index:        ${index === undefined ? "none (scans all entries)" : [index, ...indexWith].join(", ")}`,
    ...(answered.length > 0 ? [`Narrowed by:  ${answered.join(", ")}`] : []),
    ...(tried.length > 0 ? [`Checked:      ${tried.join(", ")}`] : []),
    ...suggestions.map((suggestion) => `Faster with:  ${suggestion}`),
    ...references.flatMap(({ attribute, plan: ofTarget }) => [
      `Through ${attribute}:`,
      ...searchLines(ofTarget).map((line) => `  ${line}`),
    ]),
  ];
};
