import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Difference, expectSame } from "./difference.js";
import { drawSchema } from "./draw/draw-schema.js";
import { canonical, mapValues } from "./model/values.js";
import { everyInterface } from "./scenarios/every-interface.js";
import { exportsWithHistory, exportsWithoutHistory } from "./scenarios/exports.js";
import { overlappingCallsOnClient, overlappingCallsOnNode } from "./scenarios/overlapping-calls.js";
import { probableMistake } from "./scenarios/probable-mistakes.js";
import { repeatedImports } from "./scenarios/repeated-imports.js";
import { World } from "./world.js";

const SCENARIOS: Readonly<Record<string, (world: World) => Promise<void>>> = {
  "every interface": everyInterface,
  "overlapping calls on a node": overlappingCallsOnNode,
  "overlapping calls on a client": overlappingCallsOnClient,
  "exports with history": exportsWithHistory,
  "exports without history": exportsWithoutHistory,
  "repeated imports": repeatedImports,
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

/** Runs every scenario with the schema of a seed. Each scenario ends at its first difference. */
export const runSeed = async (seed: number): Promise<Failure[]> => {
  const schema = drawSchema(seed);
  const describeSchema = () =>
    Object.values(schema.item).map(({ indexRules, name, rules, typeName }) => {
      const named = mapValues({ ...rules }, (rule, key) => (key === "type" || key === "validate" ? typeName : rule));
      return `${name}: ${canonical({ ...named, ...indexRules })}`;
    });
  const folder = mkdtempSync(join(tmpdir(), "concordat-same-call-"));
  const failures: Failure[] = [];
  for (const [name, scenario] of Object.entries(SCENARIOS)) {
    const lines: (() => string)[] = [];
    const world = new World(`${seed} ${name}`, schema, folder, (line) => lines.push(line));
    try {
      await scenario(world);
      await world.close();
      expectSame("warnings", world.warnings, [], () => "the warnings about ordinary calls");
      if (scenario !== probableMistake)
        expectSame("unhandled rejections", world.unhandledRejections, [], () => "the errors of ordinary calls");
    } catch (error) {
      const isDifference = error instanceof Difference;
      failures.push({
        topic: `${name}: ${isDifference ? error.topic : String(error)}`,
        report: [
          `Seed ${seed} fails in "${name}"${world.isStrict ? " with strict" : ""}.`,
          `  ${isDifference ? error.message : (error as Error).stack}`,
          `  Replay: npm run campaign same-call -- --seed ${seed}`,
        ].join("\n"),
        trace: () => [...describeSchema(), ...lines.map((line) => line())].join("\n"),
      });
    } finally {
      await world.close();
    }
  }
  rmSync(folder, { recursive: true });
  return failures;
};
