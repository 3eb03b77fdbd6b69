import { randomUuid } from "@concordat/crdt";
import type { Uuid } from "@concordat/replica";
import { expectEntries } from "./comparison.js";
import { Difference, Divergence, expectSame, rejectionOf } from "./difference.js";
import { CallDrawer } from "./draw/draw-call.js";
import { makeCall } from "./interfaces/typed-calls.js";
import type { Call } from "./model/calls.js";
import { Model } from "./model/model.js";
import type { Schema } from "./model/schema.js";
import { canonical } from "./model/values.js";
import type { Node, World } from "./world.js";

/** A call with its effect on the model. */
export interface Step {
  readonly call: Call;
  readonly isAccepted: boolean;
  readonly before: Model;
  readonly after: Model;
  /** What the library has returned. */
  readonly result: unknown;
}

/** Makes calls on the model and through the library of one node, and checks that both agree. */
export class Session {
  model: Model;
  readonly drawer: CallDrawer;

  constructor(
    private readonly world: World,
    readonly node: Node,
    newUuid = (): Uuid => randomUuid<Uuid>(world.dice.random.bytes(16)),
  ) {
    this.model = new Model(world.schema);
    this.drawer = new CallDrawer(world.dice, newUuid);
  }

  async make(drawn: Call = this.drawer.draw(this.model)): Promise<Step> {
    this.world.trace(() => canonical(drawn));
    const before = this.model;
    let result: unknown;
    const rejection = await rejectionOf(async () => {
      result = await makeCall(this.world, this.node, drawn);
    });
    // The manual does not say how `save` derives a new UUID, but every other interface must derive the same one.
    const call = drawn.method === "save" ? { ...drawn, uuid: result as Uuid | undefined } : drawn;
    const stepFrom = (model: Model): Step => {
      const after = model.after(call);
      return { call, isAccepted: after !== undefined, before: model, after: after ?? model, result };
    };
    const check = async (step: Step): Promise<void> => {
      expectOutcome("library", step, rejection);
      if (step.isAccepted && call.where) {
        const { length } = step.before.select(call.kind, { where: call.where });
        expectSame(`library, ${call.method}, result`, result, length, () => canonical(call));
      }
      await expectEntries(`library, ${call.method}`, this.node, step.after);
    };
    const step = stepFrom(before);
    const recheck = (schema: Schema) => check(stepFrom(before.withSchema(schema)));
    const hasConditions = call.where !== undefined;
    if (!(await this.world.unlessCorrected(() => check(step), { hasConditions, recheck }))) throw new Divergence();
    this.world.observeOutcome("library", rejection);
    this.model = step.after;
    return step;
  }

  /** Makes `count` drawn calls, and returns the accepted ones. A drawn call that `fits` refuses is not made. */
  async makeSeveral(count: number, fits: (call: Call) => boolean = () => true): Promise<Step[]> {
    const steps: Step[] = [];
    for (let turn = 0; turn < count; turn += 1) {
      const call = this.drawer.draw(this.model);
      if (fits(call)) steps.push(await this.make(call));
    }
    return steps.filter(({ isAccepted }) => isAccepted);
  }
}

/** Checks that an interface has rejected a call exactly if the model has. */
export const expectOutcome = (name: string, { call, isAccepted }: Step, rejection: Error | undefined): void => {
  if (isAccepted && rejection)
    throw new Difference(`${name}, ${call.method}, rejected`, `${rejection.message}\n    in ${canonical(call)}`);
  if (!isAccepted && !rejection) throw new Difference(`${name}, ${call.method}, accepted`, canonical(call));
};
