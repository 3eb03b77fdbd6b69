import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { doing, run, runOn } from "./remedy.js";

/** Returns a condition if this site's server.toml declares attributes differently from its full node's schema. */
export const siteSchemaConditions = ({ site }: ReplicaStatus): readonly Condition[] => {
  if (site?.differingAttributes === undefined) return [];
  const { differingAttributes, follows } = site;
  const names = differingAttributes.map((name) => JSON.stringify(name)).join(", ");
  const message = `The server.toml of this site declares ${names} differently than the schema of ${follows}.`;
  const copy = doing(
    "edit-configuration",
    `declare ${names} in the same way in the server.toml of ${follows}`,
    follows,
  );
  const remove = doing("edit-configuration", `remove ${names} from [attributes] in the server.toml of this site`);
  return [
    conditionOf("node", "site-schema-differs", message, [
      { when: "to apply the site's settings on all nodes", steps: [copy, runOn(follows, "reload")] },
      { when: "to apply the cluster's schema on the site", steps: [remove, run("reload")] },
    ]),
  ];
};
