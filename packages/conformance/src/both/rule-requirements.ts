import { FEATURE, message, type ReceivedHello, TYPE } from "../message.js";
import { decoded, elementsOf, encoded, type Item, integerOf, textOf } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { type Trial, withAsking } from "../trial.js";
import { must, NotTested, violation } from "../violation.js";

const [ofSuppliers, ofBoth] = [
  requirementsOf("supplier", "13.7 Rules of the domain"),
  requirementsOf("both", "13.7 Rules of the domain"),
];

export const DUTY = "\0x.concordat/duty/";
const DEFAULT = "\0x.concordat/default/";

/** The duty of an origin that cannot exist. A declaration stays in the peer's schema, so all runs share a key. */
const FICTITIOUS_DUTY = `${DUTY}backup/repl://conformance.invalid:1`;

type Declaration = ReadonlyMap<string, Item>;

/** The requirements for the duties and the first defaults in the domain's shared schema. */
export const ruleRequirements: readonly Requirement[] = [
  ofBoth("rules.forwards", "adopts and forwards a duty that its supplier has withdrawn", async (trial) => {
    await readRules(trial);
    const { consumer, runner } = trial;
    const micros = runner.nextMicros();
    await consumer.publish(encodeRules(trial, [FICTITIOUS_DUTY], micros));
    try {
      await consumer.supply(await consumer.incrementalRequest());
      await consumer.request();
    } finally {
      await consumer.publish(undefined);
    }
    const [time] = elementsOf((await readRules(trial)).get(FICTITIOUS_DUTY), 3, "the forwarded duty");
    must(time === micros, "the peer has not forwarded the newest declaration of a duty");
  }),
  ofSuppliers("rules.settings", "publishes well-formed duties and first defaults", async (trial) => {
    for (const [key, statement] of await readRules(trial)) {
      const [time, server, value] = elementsOf(statement, 3, "a declaration");
      integerOf(time, "a declaration's time");
      textOf(server, "a declaration's server", 36);
      const declaration = mapOf(value, "a declaration's value");
      if (key.startsWith(`${DUTY}backup/`)) checkBackupDuty(declaration);
      if (key.startsWith(`${DUTY}retention/`)) checkRetentionDuty(declaration);
      if (key.startsWith(DEFAULT)) must(declaration.has("value"), "a first default has no value");
    }
  }),
  ofSuppliers(
    "rules.offers",
    "adopts neither another node's duty nor a rule from a consumer's Hello",
    async (trial) => {
      await readRules(trial);
      const name = trial.runner.uuid();
      const keys = [`${DUTY}backup/repl://${name}.invalid:1`, `${DUTY}retention/${name}`, `${name}\0title`];
      const none = new Uint8Array();
      const more = [null, none, encodeRules(trial, keys, trial.runner.nextMicros(), new Map([["index", false]]))];
      await withAsking(trial, (asking) => asking.ask(message(TYPE.ping)), { more });
      const rules = await readRules(trial);
      must(!keys.some((key) => rules.has(key)), "the peer has adopted a declaration from its consumer's Hello");
    },
  ),
];

/** Returns the declarations in a supplier's `Hello`, by key. */
export const rulesIn = ({ domainRules }: Pick<ReceivedHello, "domainRules">): ReadonlyMap<string, Item> =>
  domainRules instanceof Uint8Array && domainRules.length > 0 ? mapOf(decoded(domainRules), "the schema") : new Map();

const readRules = (trial: Trial): Promise<ReadonlyMap<string, Item>> =>
  withAsking(trial, async ({ hello }) => {
    if (!hello.features.includes(FEATURE.rules)) throw new NotTested("the peer does not announce the rules feature");
    return rulesIn(hello);
  });

const encodeRules = ({ runner }: Trial, keys: string[], micros: number, value: Declaration = new Map()): Uint8Array => {
  const server = runner.server.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  return encoded(new Map(keys.toSorted().map((key) => [key, [micros, server, value]])));
};

const checkBackupDuty = (duty: Declaration): void => {
  for (const key of elementsOf(duty.get("recipients") ?? [], 0, "the recipients"))
    must(textOf(key, "a recipient", 4_096).startsWith("age1"), "a recipient is not an age public key");
  if (!duty.has("schedule")) return;
  const schedule = mapOf(duty.get("schedule"), "a backup schedule");
  for (const name of ["everyMs", "keepCount"]) integerOf(schedule.get(name), `a backup schedule's ${name}`);
  textOf(schedule.get("directory"), "a backup directory", 4_096);
};

const checkRetentionDuty = (duty: Declaration): void => {
  for (const rule of mapOf(duty.get("rules") ?? new Map(), "the retention rules").values())
    integerOf(mapOf(rule, "a retention rule").get("sinceMicros"), "a retention rule's sinceMicros");
};

const mapOf = (item: Item | undefined, what: string): ReadonlyMap<string, Item> =>
  item instanceof Map ? item : violation(`${what} is not a map`);
