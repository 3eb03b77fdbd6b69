import type { Ruv } from "@concordat/crdt";
import type { Conflict, Entry } from "@concordat/replica";
import { contentProblem, inventedValueProblem } from "../model/content-check.js";
import { isProduct } from "../model/product-ledger.js";
import { areaOfLabel } from "../model/site-ledger.js";
import type { Checker } from "../violation.js";
import { isOfReportedFork } from "./fork-reports.js";
import type { World } from "./world.js";

/** The entries and the conflicts that a node returns, and its version vector from before the read. */
export interface VisibleContent {
  readonly entries: readonly Entry[];
  readonly conflicts: readonly Conflict[];
  readonly ruv: Ruv;
}

export interface ContentProblem {
  readonly checker: Checker;
  readonly message: string;
}

/** Describes the first entry that contradicts the recorded history. This check is valid at any time during a run. */
export const recordedContentProblem = (world: World, content: VisibleContent): string | undefined => {
  const { entries } = content;
  const live = new Map<string, Entry>(entries.map((entry) => [entry.uuid, entry]));
  const duplicate = entries.find((entry) => live.get(entry.uuid) !== entry);
  if (duplicate) return `two live entries have the UUID ${duplicate.uuid}`;
  const recorded = [...world.history.creations.values()].map(({ creation }) => creation.uuid);
  for (const uuid of new Set([...live.keys(), ...recorded])) {
    const entry = live.get(uuid);
    const problem = isProduct(uuid) ? undefined : contentProblem(uuid, entry, content, world.history);
    if (problem === undefined) continue;
    const remaining = isOfReportedFork(world, uuid) ? entry && inventedValueProblem(entry, world.history) : problem;
    if (remaining) return remaining;
  }
  return undefined;
};

/** Checks the entries of a full node that has converged, against every model that the run keeps. */
export const finalContentProblem = (world: World, content: VisibleContent): ContentProblem | undefined => {
  const { history, products, siteWrites } = world;
  const { entries } = content;
  const entryOf = (uuid: string): Entry | undefined => entries.find((entry) => entry.uuid === uuid);
  const wrongProduct = firstOf(
    "content",
    products.all.map((product) => products.problemOf(product, entryOf(product.uuid))),
  );
  if (siteWrites === undefined) return firstOf("content", [recordedContentProblem(world, content)]) ?? wrongProduct;
  const { ledger } = siteWrites;
  const lost = ledger.uuids.map((uuid) => ledger.lostIn(uuid, entryOf(uuid), history));
  const wrong = entries.map((entry) =>
    isProduct(entry.uuid)
      ? foreignLabelIn(entry)
      : (ledger.inventedIn(entry, history) ?? ledger.fragmentIn(entry, history)),
  );
  return (
    firstOf("nothing-lost", [...lost, ledger.stock.lostIn(entries, history.exemptions)]) ??
    firstOf("content", wrong) ??
    wrongProduct
  );
};

const foreignLabelIn = ({ attributes, uuid }: Entry): string | undefined =>
  attributes.label === undefined || areaOfLabel(attributes.label) === attributes.area
    ? undefined
    : `The product ${uuid} has a value from another area: ${JSON.stringify(attributes)}.`;

const firstOf = (checker: Checker, messages: readonly (string | undefined)[]): ContentProblem | undefined => {
  const message = messages.find((one) => one !== undefined);
  return message === undefined ? undefined : { checker, message };
};
