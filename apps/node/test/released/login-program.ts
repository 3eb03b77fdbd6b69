// An application written for release d8bd058. A test compiles it against that release and against this version.
import { defineKinds, sharedReplica } from "@concordat/concordat";
import { memoryClientStorage } from "@concordat/concordat/client";
import { useClient } from "@concordat/concordat/client/react";
import { createSync, jwtRights } from "@concordat/concordat/http";

const kinds = defineKinds({ task: { area: { type: "string" }, title: { type: "string", required: true } } });

const getDb = sharedReplica({
  directory: "./data",
  kinds,
  onOpen: (opened) => opened.kinds.task.modifyAll({ title: "Tea" }, { title: "Coffee" }),
});
const db = await getDb();
const login = { issuer: "https://login.example.com", audience: "tasks" };

export const byRules = createSync(db, {
  rightsOf: jwtRights({
    ...login,
    rights: { staff: { claim: "groups", match: "staff", reads: ["team"], kinds: ["task"] } },
  }),
});

export const byFunction = createSync(db, {
  rightsOf: jwtRights({
    ...login,
    rights: ({ team }) => ({
      reads: [String(team)],
      writes: [String(team)],
      kinds: ["task"],
      allows: async ({ after }) => after?.attributes.title.trim() !== "",
    }),
  }),
});

export const useTitles = (user: string): Promise<string[]> | undefined =>
  useClient({ url: "/sync", user, kinds, storage: memoryClientStorage() })
    ?.kinds.task.query({ where: { area: "team" } })
    .then(({ entries }) => entries.map(({ attributes }) => attributes.title));
