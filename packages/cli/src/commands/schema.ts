import type { Command } from "@commander-js/extra-typings";
import type { RuleAnswer, RuleJson, RuleRequest } from "@concordat/daemon";
import { formatTable } from "../terminal/table.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { readServerNames } from "./server-names.js";

/** Adds `concordat schema`. */
export const addSchema = (program: Command): void => addSchemaAs(program, "schema");

/** Adds `concordat rules`, the hidden former name of `concordat schema`. */
export const addRules = (program: Command): void => addSchemaAs(program, "rules");

const addSchemaAs = (program: Command, name: "schema" | "rules"): void => {
  const command = program
    .command(name, { hidden: name === "rules" })
    .description("Print the schema: the merge types and constraints of attributes, which all nodes share.");
  defineCommand(command, "concordat schema", async ({ terminal, withDaemon }) => {
    const [rules, names] = await withDaemon(async (daemon) => [
      await daemon.json<readonly RuleJson[]>({ method: "GET", path: "/v1/admin/rules" }),
      await readServerNames(daemon),
    ]);
    if (rules.length === 0) return { json: [], notes: ["The schema is empty."] };
    const rows = rules.map((one) => [
      one.name,
      one.rules.join(" ") || "none",
      one.statedAt,
      names.get(one.server) ?? one.server,
    ]);
    const overruled = rules.filter(({ isOverruled }) => isOverruled).map(({ name }) => name);
    return {
      json: rules,
      lines: formatTable([["ATTRIBUTE", "SETTINGS", "SET AT", "BY"], ...rows], terminal.style.width),
      notes:
        overruled.length === 0
          ? []
          : [`This node's [attributes] section overrides the shared schema for ${overruled.join(", ")}.`],
    };
  });
  addSet(command);
  addUnset(command);
};

const addSet = (rules: Command): void => {
  const command = rules
    .command("set")
    .description(
      "Add settings to an attribute: type=number, format=day, merge=set, default=…, unique, reference=KIND, index, indexWith=a,b, ordered, required or history=false.",
    )
    .argument(
      "<attribute>",
      "The attribute name. Prefix it with a kind (a collection) to limit it to that kind, as in product.price.",
    )
    .argument(
      "<settings...>",
      "The settings to add. To remove one, set it to false, as in unique=false. To remove a default, use no-default.",
    )
    .option("--dry-run", "Only count the entries that would violate the new settings.");
  const example = "concordat schema set product.price type=number";
  defineCommand(command, example, async (context, { dryRun = false }, name, words) => {
    const answer = await change(context, { name, rules: words }, true);
    if (!context.terminal.json) context.terminal.say(breaksText(answer));
    if (!dryRun) await change(context, { name, rules: words }, false);
    return { json: [answer], says: dryRun ? [] : [`✔ ${name}: ${words.join(" ")}`] };
  });
};

const addUnset = (rules: Command): void => {
  const command = rules
    .command("unset")
    .description("Remove an attribute from the schema. It returns if an application declares new settings for it.")
    .argument("<attribute>", "The attribute name, as shown by `concordat schema`.");
  defineCommand(command, "concordat schema unset product.price", async (context, _, name) => ({
    json: [await change(context, { name }, false)],
    says: [`✔ Removed ${name} from the schema`],
  }));
};

const change = ({ withDaemon }: CommandContext, body: RuleRequest, isDry: boolean): Promise<RuleAnswer> =>
  withDaemon((daemon) => daemon.json({ method: "POST", path: `/v1/admin/rules?dry-run=${isDry}`, body }));

const breaksText = ({ breaks }: RuleAnswer): string =>
  breaks === 0
    ? "No entry violates these settings."
    : `${breaks === 1 ? "1 entry violates" : `${breaks} entries violate`} these settings. \`concordat conflicts list\` shows the violations once the settings apply.`;
