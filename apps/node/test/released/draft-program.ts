// A form written for release bc1cb67. A test compiles it against that release and against this version.
import { type Client, defineKinds, type KindEntry } from "@concordat/concordat/client";
import { useDraft } from "@concordat/concordat/client/react";

const kinds = defineKinds({ task: { area: { type: "string" }, title: { type: "string", required: true } } });

export const useTitle = (db: Client<typeof kinds>, entry: KindEntry<typeof kinds, typeof kinds.task>): string => {
  const draft = useDraft(db, "task", entry);
  draft.set({ title: "Tea" });
  for (const { attribute } of draft.conflicts) draft.resolve(attribute, "mine");
  if (draft.isDirty) void draft.save();
  return draft.values.title;
};
