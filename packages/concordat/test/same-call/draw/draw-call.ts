import type { Uuid } from "@concordat/replica";
import type { Call } from "../model/calls.js";
import type { Model } from "../model/model.js";
import { AREAS, type Attribute, attributeOf, keyNamesOf } from "../model/schema.js";
import { filterValues, isPlainObject, isSame, type Values } from "../model/values.js";
import type { Dice } from "./dice.js";
import { drawWhere } from "./draw-query.js";
import { drawChange, drawValue } from "./draw-value.js";

/** Draws writes that suit the entries of a model. About one in five is invalid. */
export class CallDrawer {
  constructor(
    private readonly dice: Dice,
    private readonly newUuid: () => Uuid,
  ) {}

  draw(model: Model): Call {
    const { dice } = this;
    const items = model.uuidsOf("item");
    if (items.length < 2 || dice.chance(0.12)) return this.create(model);
    const uuid = dice.pick(items);
    const kind = "item";
    const removal = dice.pickAny(respelledRemovalsOf(model, uuid));
    if (removal && dice.chance(0.3)) return { kind, method: "modify", uuid, values: removal };
    const drawEdit = (): Values => this.edit(model, uuid);
    const readBack = (): Values => filterValues(model.read(uuid), (value) => value !== undefined);
    const where = () => drawWhere(dice, model.schema);
    return dice.pick<() => Call>([
      () => ({ kind, method: "modify", uuid, values: drawEdit() }),
      () => ({ kind, method: "modify", uuid, values: drawEdit() }),
      () => ({ kind, method: "modify", uuid, values: { ...drawEdit(), ...drawEdit() } }),
      () => ({ kind, method: "modify", uuid, values: { ...readBack(), ...drawEdit() } }),
      () => ({ kind, method: "put", uuid, values: { ...this.#values(model), area: model.read(uuid).area } }),
      () => ({ kind, method: "modifyAll", where: where(), values: this.edit(model) }),
      () => this.#save(model),
      () => ({ kind: "line", method: "create", uuid: this.newUuid(), values: { item: uuid, quantity: 1 } }),
      dice.pick<() => Call>([
        () => ({ kind, method: "modify", uuid, values: { area: dice.pick(AREAS) } }),
        () => ({ kind, method: "delete", uuid }),
        () => ({ kind, method: "deleteAll", where: where() }),
        () => ({ kind: "line", method: "deleteAll", where: { item: { eq: uuid } } }),
      ]),
    ])();
  }

  create(model: Model): Call {
    return { kind: "item", method: "create", uuid: this.newUuid(), values: this.#values(model) };
  }

  /** Draws a change to one attribute of an item, or of any item if `uuid` is omitted. */
  edit(model: Model, uuid?: Uuid): Values {
    const attributes = freeAttributesOf(model);
    // The interfaces edit an object in different ways, so objects are drawn more often.
    const objects = attributes.filter(({ name }) => uuid && isPlainObject(model.read(uuid)[name]));
    const attribute = this.dice.pick(objects.length > 0 && this.dice.chance(0.4) ? objects : attributes);
    const current = uuid && model.read(uuid)[attribute.name];
    return { [attribute.name]: drawChange(this.dice, attribute, current, this.dice.chance(0.9)) };
  }

  #values(model: Model): Values {
    const { dice } = this;
    const attributes = freeAttributesOf(model);
    const wrong = dice.chance(0.1) ? dice.pick(attributes) : undefined;
    // The client has separate methods for files, so few calls have one.
    const isGiven = (attribute: Attribute): boolean =>
      attribute === wrong || attribute.rules.required || dice.chance(attribute.typeName === "file" ? 0.2 : 0.6);
    const hasInitialArea = model.schema.item.area?.rules.initial !== undefined;
    return {
      ...(!(hasInitialArea && dice.chance(0.5)) && { area: dice.pick(AREAS) }),
      shelf: dice.pick([1, 2, 3]),
      ...Object.fromEntries(attributes.filter(isGiven).map((one) => [one.name, drawValue(dice, one, one !== wrong)])),
    };
  }

  #save(model: Model): Call {
    const keys = freeAttributesOf(model).filter((one) => one.merge === "register" && keyNamesOf(one).length > 0);
    const { convert, name, valid } = this.dice.pick([...keys, attributeOf(model.schema, "item", "code")]);
    const key = this.dice.pick(valid.filter((input) => convert(input) !== ""));
    return { kind: "item", method: "save", by: name, values: { ...this.#values(model), [name]: key } };
  }
}

/** Returns the changes that remove an input from a set that has stored this input in another form. */
const respelledRemovalsOf = (model: Model, uuid: Uuid): Values[] =>
  freeAttributesOf(model).flatMap(({ convert, merge, name, replaced = [], valid }) => {
    const elements = merge === "set" ? ((model.stored(uuid)[name] ?? []) as unknown[]) : [];
    const inputs = valid.filter((input) => elements.some((one) => isSame(one, convert(input)) && !isSame(one, input)));
    return inputs.map((input) => ({ [name]: { remove: [replaced.includes(input) ? convert(input) : input] } }));
  });

/** Returns the attributes of an item that may get any value of their type. */
export const freeAttributesOf = ({ schema }: Model): Attribute[] =>
  Object.values(schema.item).filter(({ name }) => name !== "area" && name !== "shelf");
