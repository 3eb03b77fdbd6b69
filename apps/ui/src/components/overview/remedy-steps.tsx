import type { ShownStep, ShownWay } from "@concordat/cli";
import { sentence, withStop } from "../../model/sentence.js";
import { CommandLine } from "../command-line.js";

/** Lists the alternative ways to fix a problem, each as a sequence of steps. */
export const RemedySteps = ({ ways }: { readonly ways: readonly ShownWay[] }) => {
  const [first, ...others] = ways;
  const words = first?.when === undefined && first?.steps.length === 1 ? first.steps[0]?.words : undefined;
  if (words !== undefined && others.length === 0) {
    return (
      <p>
        <strong>Remedy:</strong> {withStop(words)}
      </p>
    );
  }
  return (
    <div class="remedy">
      <strong>Remedy</strong>
      {ways.map(({ when, steps }) => (
        <div key={when}>
          {when !== undefined && <p>{sentence(when).replace(/\.$/, ":")}</p>}
          <ol>
            {steps.map((step) => (
              <Step key={`${step.on} ${step.command ?? step.words}`} {...step} />
            ))}
          </ol>
        </div>
      ))}
    </div>
  );
};

const Step = ({ on, command, words = "" }: ShownStep) => (
  <li>
    {on !== undefined && <span class="where">on {on}</span>}
    {command === undefined ? <span>{sentence(words)}</span> : <CommandLine command={command} />}
  </li>
);
