import { hasRow } from "../rows/stored-rows.js";
import type { TableWrite } from "../rows/table-statements.js";
import { LOCKED } from "../sql/bridge-sql.js";
import { groupBy } from "../turn/rejections.js";
import type { Member } from "./families.js";
import type { RowPlan } from "./plan-row.js";

/** A plan with its statement's data, or with the reason why it cannot be tried. */
export interface Step {
  readonly plan: RowPlan;
  readonly write?: TableWrite | undefined;
  readonly error?: string | undefined;
}

/** The reason why a step was set aside, and the step that the reason belongs to. That may be a relative's step. */
export interface Failure {
  readonly source: Step;
  readonly error: string;
}

/** Applies each group of steps atomically, and returns the error of each group that was rejected. */
type Attempt = (groups: readonly (readonly Step[])[]) => Promise<readonly (string | undefined)[]>;

/** Steps that are never split: those of one entry, or of a deleted parent and its children. */
interface Unit {
  readonly steps: Step[];
  /** The units that wait while this unit is set aside. */
  children: Unit[];
}

/**
 * Applies as many steps as possible, and returns the others. It tries all steps together, and then each family. If a
 * family is rejected, it tries the parent alone, and continues with the children only if the parent was accepted.
 */
export const applySteps = async (steps: readonly Step[], attempt: Attempt): Promise<Map<Step, Failure>> => {
  const failures = new Map<Step, Failure>();
  const fail = (unit: Unit, failure: Failure): void => {
    for (const step of listSteps(unit)) failures.set(step, step.error ? { source: step, error: step.error } : failure);
  };
  const withoutHeld = (units: readonly Unit[]): Unit[] =>
    units.filter((unit) => {
      const source = unit.steps.find(({ error }) => error !== undefined);
      if (source?.error) fail(unit, { source, error: source.error });
      else unit.children = withoutHeld(unit.children);
      return source === undefined && unit.steps.length + unit.children.length > 0;
    });
  const families = withoutHeld(arrangeUnits(steps));
  if (families.length > 1 && (await attempt([families.flatMap(listSteps)]))[0] === undefined) return failures;

  const rejected = await isolateUnits(families, attempt);
  // Changes such as a swap of unique values are valid only together. One transaction's entries have the same time.
  const related = groupBy(rejected, ({ source }) => source.plan.member.entry.changedMicros).filter(
    ({ length }) => length > 1,
  );
  const errors = await attempt(related.map((group) => group.flatMap(({ unit }) => listSteps(unit))));
  const applied = new Set(related.filter((_, at) => errors[at] === undefined).flat());
  for (const failure of rejected) if (!applied.has(failure)) fail(failure.unit, failure);
  return failures;
};

const isolateUnits = async (given: readonly Unit[], attempt: Attempt): Promise<(Failure & { unit: Unit })[]> => {
  if (given.length === 0) return [];
  // Deletions come first, because they free unique values.
  const rank = ({ steps }: Unit): number => (steps[0]?.plan.action === "delete" ? 0 : 1);
  const units = given.toSorted((one, other) => rank(one) - rank(other));
  const errors = await attempt(units.map(listSteps));
  const failed = units.flatMap((unit, at) => {
    const error = errors[at];
    return error === undefined ? [] : { unit, error, source: listSteps(unit)[0] as Step };
  });
  // A lock is temporary, so a changed parent waits together with its children.
  const divisible = failed.filter(
    ({ error, unit }) =>
      listSteps(unit).length > Math.max(1, unit.steps.length) && !(error === LOCKED && unit.steps[0]),
  );
  const ownErrors = await attempt(divisible.map(({ unit }) => unit.steps));
  const divided = new Set(divisible.filter((_, at) => ownErrors[at] === undefined));
  const children = [...divided].flatMap(({ unit }) => unit.children);
  return [...failed.filter((failure) => !divided.has(failure)), ...(await isolateUnits(children, attempt))];
};

const listSteps = ({ children, steps }: Unit): Step[] =>
  children.length === 0 ? steps : steps.concat(children.flatMap(listSteps));

/** Returns one unit for each family. A parent's step comes before those of its children. */
const arrangeUnits = (steps: readonly Step[]): Unit[] => {
  const stepsByMember = new Map(steps.map((step) => [step.plan.member, step]));
  const units = new Map<Member, Unit>();
  const families: Unit[] = [];
  const place = (member: Member): Unit => {
    const known = units.get(member);
    if (known) return known;
    const { entry, isChanged, parent, stored } = member;
    const [step, above] = [stepsByMember.get(member), parent && stepsByMember.get(parent)];
    const joinsParent = above?.plan.action === "delete" && (entry.state !== "live" || hasRow(stored));
    const unit: Unit = parent && joinsParent ? place(parent) : { steps: [], children: [] };
    // A row that is only compared has no reason to wait for its parent.
    const isIndependent = !parent || (step && !isChanged && above?.error !== undefined);
    if (!joinsParent) (isIndependent ? families : place(parent).children).push(unit);
    if (step) unit.steps.push(step);
    units.set(member, unit);
    return unit;
  };
  for (const { plan } of steps) place(plan.member);
  return families;
};
