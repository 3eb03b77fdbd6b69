// Mixes imports, undos, reverts on two nodes and repeated imports, while the history is turned on and off or expires.
// The data must always equal a model in which each import is either in effect or not.

import { connect, systemClock, type Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { importActor } from "./import-actor.js";
import { listImports } from "./import-runs.js";
import {
  expireHistory,
  type File,
  importProducts,
  openShop,
  productsOf,
  type Values,
} from "./testing/product-imports.js";
import { undoImport } from "./undo-import.js";

/** The products that exist before the first import. A third product is created by the imports. */
const INITIAL: File = { tea: { price: 480, stock: 10 }, coffee: { price: 650, stock: 20 } };

const values = fc.record({ price: fc.integer({ min: 1, max: 3 }), stock: fc.constantFrom(30, 100, 120) });
const file = fc.dictionary(fc.constantFrom("tea", "coffee", "cocoa"), values, { minKeys: 1, noNullPrototype: true });
const which = fc.nat(3);

const stepWith = (switches: boolean) =>
  fc.oneof(
    { weight: 3, arbitrary: fc.record({ is: fc.constant("import" as const), file }) },
    { weight: 2, arbitrary: fc.record({ is: fc.constant("import again" as const), which }) },
    { weight: 3, arbitrary: fc.record({ is: fc.constant("undo" as const), which }) },
    { weight: 3, arbitrary: fc.record({ is: fc.constant("revert" as const), which, isRemote: fc.boolean() }) },
    { weight: switches ? 2 : 0, arbitrary: fc.record({ is: fc.constantFrom("switch" as const, "expire" as const) }) },
  );

type Step = ReturnType<typeof stepWith> extends fc.Arbitrary<infer T> ? T : never;

/** What one import has done to one product. */
interface Effect {
  readonly by: Import;
  readonly price: number | undefined;
  added: number;
}

interface Import {
  readonly id: Uuid;
  readonly file: File;
  isRecorded: boolean;
  isInEffect: boolean;
  /** Whether the notes have undone the import. */
  isUndoneByNotes: boolean;
}

/** The values with which a product was created, and the changes since then. */
interface Product {
  readonly start: Values;
  readonly maker?: Import | undefined;
  readonly effects: Effect[];
}

class Model {
  readonly imports: Import[] = [];
  readonly #products = new Map<string, Product>(
    Object.entries(INITIAL).map(([sku, start]) => [sku, { start, effects: [] }]),
  );

  get data(): File {
    const valuesOf = (start: Values, effects: readonly Effect[]): Values => ({
      price: effects.findLast(({ by, price }) => by.isInEffect && price !== undefined)?.price ?? start.price,
      stock: effects.reduce((sum, { added }) => sum + added, start.stock),
    });
    return Object.fromEntries([...this.#products].map(([sku, { effects, start }]) => [sku, valuesOf(start, effects)]));
  }

  /** Applies an import, and returns whether it has changed anything. */
  apply(by: Import): boolean {
    const before = this.data;
    const changed = Object.entries(by.file).filter(
      ([sku, one]) => one.price !== before[sku]?.price || one.stock !== before[sku]?.stock,
    );
    for (const [sku, { price, stock }] of changed) {
      const had = before[sku];
      if (had === undefined) this.#products.set(sku, { start: { price, stock }, maker: by, effects: [] });
      else
        this.#products
          .get(sku)
          ?.effects.push({ by, price: price === had.price ? undefined : price, added: stock - had.stock });
    }
    return changed.length > 0 && this.imports.push(by) > 0;
  }

  remove(gone: Import, way: "undo" | "revert"): void {
    gone.isUndoneByNotes ||= gone.isInEffect && !gone.isRecorded;
    gone.isInEffect = false;
    for (const [sku, { effects, maker }] of this.#products) {
      if (maker !== gone && !effects.some(({ by }) => by === gone)) continue;
      // The notes keep an increment for as long as a later import has set the counter to its own value.
      const lastSet = effects.findLastIndex(({ added, by }) => by.isInEffect && added !== 0);
      for (const [at, effect] of effects.entries())
        if (!effect.by.isInEffect && (!effect.by.isUndoneByNotes || at > lastSet)) effect.added = 0;
      const isNeeded = maker === undefined || maker.isInEffect || effects.some(({ by }) => by.isInEffect);
      // A revert deletes only the entries that the reverted transactions have created, unless the notes complete it.
      const usesNotes = way === "undo" || writersOf({ effects, maker }).some(isUnrecordedUndo);
      if (!isNeeded && (usesNotes || maker === gone)) this.#products.delete(sku);
    }
  }

  /** An undo may delete a product of its own file that a revert has left behind, if no import in effect needs it. */
  acceptCleanUp(undone: Import, data: File): void {
    for (const [sku, product] of this.#products)
      if (undone.file[sku] && !data[sku] && product.maker && !writersOf(product).some((one) => one.isInEffect))
        this.#products.delete(sku);
  }

  /** Returns whether a revert of the import is complete only after the importing node has reconciled its notes. */
  isNextToUnrecordedUndo(one: Import): boolean {
    return [...this.#products.values()].map(writersOf).some((all) => all.includes(one) && all.some(isUnrecordedUndo));
  }
}

const writersOf = ({ effects, maker }: Pick<Product, "effects" | "maker">): Import[] =>
  [maker ?? [], effects.map(({ by }) => by)].flat();

const isUnrecordedUndo = ({ isInEffect, isRecorded }: Import): boolean => !isInEffect && !isRecorded;

const run = async (isOnAtFirst: boolean, steps: readonly Step[]): Promise<void> => {
  let [isOn, skippedMicros] = [isOnAtFirst, 0];
  const clock = { ...systemClock, wallMicros: () => systemClock.wallMicros() + skippedMicros };
  const [here, there] = [await openShop(clock), await openShop(clock)];
  await here.setHistory({ enabled: isOn });
  for (const [sku, own] of Object.entries(INITIAL)) await here.create({ kind: "product", sku, ...own });
  connect(here, there);
  const model = new Model();

  const perform = async (step: Step): Promise<void> => {
    const chosen = "which" in step ? model.imports.at(-1 - (step.which % model.imports.length)) : undefined;
    if (step.is === "switch") {
      isOn = !isOn;
      await here.setHistory({ enabled: isOn });
    } else if (step.is === "expire") {
      // A server node compares its notes with the history every hour, long before the records expire.
      await listImports(here);
      skippedMicros += 1_000_000;
      await expireHistory(here);
      for (const one of model.imports) one.isRecorded = false;
    } else if (step.is === "import" || step.is === "import again") {
      const file = step.is === "import" ? step.file : (chosen?.file ?? {});
      const id = await importProducts(here, file);
      model.apply({ id, file, isRecorded: isOn, isInEffect: true, isUndoneByNotes: false });
    } else if (chosen && step.is === "undo") {
      await undoImport(here, chosen.id);
      model.remove(chosen, "undo");
      model.acceptCleanUp(chosen, await productsOf(here));
    } else if (chosen && step.is === "revert" && isOn) {
      await (step.isRemote && chosen.isRecorded ? there : here).revert({ by: importActor(chosen.id) });
      const needsNotes = model.isNextToUnrecordedUndo(chosen);
      if (chosen.isRecorded) model.remove(chosen, "revert");
      await here.waitFor(there.token());
      if (needsNotes) await listImports(here);
    }
  };

  try {
    for (const [at, step] of steps.entries()) {
      await there.waitFor(here.token());
      await perform(step);
      await here.waitFor(there.token());
      const data = await productsOf(here);
      expect(data, JSON.stringify({ step: at, data, expected: model.data })).toEqual(model.data);
    }
    const standing = (await listImports(here)).filter(({ undoneAt }) => undoneAt === undefined);
    expect(new Set(standing.map(({ id }) => id))).toEqual(
      new Set(model.imports.filter((one) => one.isInEffect).map(({ id }) => id)),
    );
  } finally {
    await Promise.all([here.close(), there.close()]);
  }
};

test.for([
  ["is on", fc.constant(true), false],
  ["is off, is switched or expires", fc.boolean(), true],
] as const)(
  "each import is either in effect or not, while the history %s",
  { timeout: 600_000 },
  ([, isOn, switches]) =>
    fc.assert(fc.property(isOn, fc.array(stepWith(switches), { maxLength: 12, size: "max" }), run)),
);
