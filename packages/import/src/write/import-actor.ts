import type { Uuid } from "@concordat/replica";

const FILE_CHARACTERS_MAX = 100;

/**
 * Returns the actor under which the history records an import, as in `import ID products.csv`. Without `file`, returns
 * the actor prefix that matches both the import and its undo.
 */
export const importActor = (id: Uuid, file?: string): string => {
  if (file === undefined) return `import ${id}`;
  const name = [...file.replace(/^.*[\\/]/s, "").replace(/[\p{Cc}\p{Cs}]/gu, "?")];
  return `import ${id} ${name.slice(0, FILE_CHARACTERS_MAX).join("")}`.trim();
};

/**
 * Returns the actor under which an import's undo is recorded. This actor has the same prefix as the import's actor, so
 * a revert by actor covers both the import and the undo. Otherwise, the revert would subtract increments that the undo
 * has already subtracted.
 */
export const undoActor = (id: Uuid): string => `${importActor(id)} (undo)`;
