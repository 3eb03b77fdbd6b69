import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadRelease } from "../../../../apps/node/test/released/released-bundle.js";
import { Difference, Divergence, expectSame } from "./difference.js";
import { drawSchema } from "./draw/draw-schema.js";
import { canonical, mapValues } from "./model/values.js";
import { type Product, THIS_BUILD } from "./product.js";
import { everyInterface } from "./scenarios/every-interface.js";
import { exportsWithHistory, exportsWithoutHistory } from "./scenarios/exports.js";
import { overlappingCallsOnClient, overlappingCallsOnNode } from "./scenarios/overlapping-calls.js";
import { probableMistake } from "./scenarios/probable-mistakes.js";
import { repeatedImports } from "./scenarios/repeated-imports.js";
import { tightenedSchema } from "./scenarios/tightened-schema.js";
import { twoVersions } from "./scenarios/two-versions.js";
import { World } from "./world.js";

type Scenario = (world: World) => Promise<void>;

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "every interface": everyInterface,
  "overlapping calls on a node": overlappingCallsOnNode,
  "overlapping calls on a client": overlappingCallsOnClient,
  "exports with history": exportsWithHistory,
  "exports without history": exportsWithoutHistory,
  "repeated imports": repeatedImports,
  "two versions": twoVersions,
  "tightened schema": tightenedSchema,
  "probable mistake": probableMistake,
};

export interface Failure {
  /** Failures with the same topic probably have one cause. */
  readonly topic: string;
  /** Says what has differed, and how to replay the seed. */
  readonly report: string;
  /** The schema, and the scenario's steps up to the failure. */
  readonly trace: () => string;
}

interface SeedOptions {
  /** Receives the name of the correction for each intended difference from the release. */
  readonly onCorrection?: (name: string) => void;
}

/**
 * Runs every scenario with the schema of a seed, on this build and then with the same calls on the last release. Each
 * scenario ends at its first difference.
 */
export const runSeed = async (seed: number, options: SeedOptions = {}): Promise<Failure[]> => {
  const { onCorrection } = options;
  const released = await loadRelease<Product>();
  const schema = drawSchema(seed);
  const describeSchema = () =>
    Object.values(schema.item).map(({ indexRules, name, rules, typeName }) => {
      const named = mapValues({ ...rules }, (rule, key) => (key === "type" || key === "validate" ? typeName : rule));
      return `${name}: ${canonical({ ...named, ...indexRules })}`;
    });
  const folder = mkdtempSync(join(tmpdir(), "concordat-same-call-"));
  const failures: Failure[] = [];
  /** Returns the outcomes of the scenario's calls, or `undefined` if it has failed. */
  const run = async (name: string, scenario: Scenario, product: Product, expected?: readonly string[]) => {
    const title = product === THIS_BUILD ? name : `${name} on the last release`;
    const lines: (() => string)[] = [];
    const world = new World(`${seed} ${name}`, schema, folder, (line) => lines.push(line), product);
    try {
      await scenario(world).catch((error: unknown) => {
        if (!(error instanceof Divergence)) throw error;
      });
      for (const [at, outcome] of world.outcomes.entries())
        expectSame("error codes", outcome, (expected ?? world.outcomes)[at], () => `the outcome of call ${at}`);
      for (const correction of world.corrections) onCorrection?.(correction);
      await world.close();
      expectSame("unhandled rejections", world.unhandledRejections, [], () => "the errors of ordinary calls");
      return world.outcomes;
    } catch (error) {
      const isDifference = error instanceof Difference;
      failures.push({
        topic: `${title}: ${isDifference ? error.topic : String(error)}`,
        report: [
          `Seed ${seed} fails in "${title}"${world.isStrict ? " with strict" : ""}.`,
          `  ${isDifference ? error.message : (error as Error).stack}`,
          `  Replay: npm run campaign same-call -- --seed ${seed}`,
        ].join("\n"),
        trace: () => [...describeSchema(), ...lines.map((line) => line())].join("\n"),
      });
      return undefined;
    } finally {
      await world.close();
    }
  };
  for (const [name, scenario] of Object.entries(SCENARIOS)) {
    const outcomes = await run(name, scenario, THIS_BUILD);
    // This build has agreed with the model, so the release differs from the build wherever it differs from the model.
    if (outcomes) await run(name, scenario, released, outcomes);
  }
  rmSync(folder, { recursive: true });
  return failures;
};
