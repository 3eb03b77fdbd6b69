import { listOf, shape } from "@concordat/json";
import * as v from "valibot";

const names = (description: string) => v.pipe(listOf(v.string()), v.description(description));

const planShape = shape({
  index: v.exactOptional(v.pipe(v.string(), v.description("The attribute whose index is used. Absent for a scan."))),
  indexWith: v.exactOptional(names("The remaining attributes of a compound index.")),
  answered: names("The conditions that are evaluated using the index."),
  tried: names("The conditions that are checked on each entry that is read."),
  orderBy: v.pipe(v.string(), v.description("The first sort key, or `uuid`.")),
  thenBy: v.exactOptional(names("The additional sort keys.")),
  sorts: v.pipe(v.boolean(), v.description("Whether all matches are read and then sorted in memory.")),
  suggestedIndex: v.exactOptional(
    v.pipe(
      v.record(v.string(), v.unknown()),
      v.description("The settings that would make the query faster, by attribute."),
    ),
  ),
  references: v.exactOptional(
    v.pipe(
      listOf(shape({ attribute: v.string(), plan: v.unknown() })),
      v.description("For each condition on a referenced entry, the plan that finds the referenced entries."),
    ),
  ),
});

/** The response of `GET /v1/entries?explain=true`. */
export const entryPlanShape = shape({ plan: planShape });
