import { listOf, shape, textOf } from "@concordat/json";
import * as v from "valibot";
import type { Severity } from "./condition.js";
import type { ConditionCode } from "./condition-kinds.js";
import type { Act } from "./remedy.js";

const optional = v.exactOptional;

export const remediesShape = v.pipe(
  listOf(
    shape({
      when: optional(v.string()),
      steps: listOf(
        shape({
          act: textOf<Act>(),
          on: optional(v.string()),
          argv: optional(listOf(v.string())),
          words: optional(v.string()),
        }),
      ),
    }),
  ),
  v.description("The remedies, each as a list of steps. If there are several, the operator must choose one."),
);

export const conditionShape = shape({
  code: v.pipe(textOf<ConditionCode>(), v.description("A stable code. docs/errors/README.md has a section for each.")),
  about: v.pipe(v.string(), v.description("The subject of the condition, such as a partner's origin.")),
  partner: optional(v.string()),
  severity: v.picklist(["unready", "degraded", "note"] satisfies Severity[]),
  message: v.string(),
  remedy: optional(v.string()),
  remedies: optional(remediesShape),
});
