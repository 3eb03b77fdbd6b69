import type { RuleJson } from "@concordat/daemon";
import { useContext, useState } from "preact/hooks";
import type { Daemon } from "../daemon/daemon.js";
import { TWINS } from "../model/command-twin.js";
import type { ServerNames } from "../model/server-names.js";
import { ActionButton } from "./action-button.js";
import { CanAct } from "./can-act.js";
import { Dialog } from "./dialog.js";
import { Section } from "./section.js";
import { StackedTable } from "./stacked-table.js";

interface RuleActions {
  readonly daemon: Daemon;
  readonly suffix: string;
  readonly onDone: () => void;
}

export interface RuleTableProps extends RuleActions {
  readonly rules: readonly RuleJson[];
  readonly names: ServerNames;
}

export const RuleTable = ({ rules, names, ...actions }: RuleTableProps) => (
  <Section title="Rules" note="Attribute rules that apply on all nodes" action={<SetButton {...actions} />}>
    {rules.length === 0 ? (
      <p class="empty">No rules are defined.</p>
    ) : (
      <StackedTable columns={["Attribute", "Rules", "Declared"]} hasActions>
        {rules.map(({ name, rules: own, statedAt, server, isOverruled }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td class="wide" data-label="Rules">
              {own.join(", ") || "none"}
              {isOverruled && <span class="under">overridden by this node's server.toml</span>}
            </td>
            <td class="wide" data-label="Declared">
              {statedAt.slice(0, 10)}
              <span class="under">{names.get(server) ?? server}</span>
            </td>
            <td class="actions wide">{own.length > 0 && <UnsetButton name={name} {...actions} />}</td>
          </tr>
        ))}
      </StackedTable>
    )}
  </Section>
);

const UnsetButton = ({ name, daemon, suffix, onDone }: RuleActions & { readonly name: string }) => (
  <ActionButton
    label="Remove"
    about={`the rules for ${name}`}
    title={`Remove the rules for ${name}?`}
    command={TWINS.unsetRules(name)(suffix)}
    action="Remove"
    run={async () => {
      await daemon.changeRules({ name }, false);
      return [];
    }}
    onDone={onDone}
  >
    <p>All nodes will accept any value for this attribute, until an application declares new rules.</p>
  </ActionButton>
);

/**
 * Renders the button and dialog for setting an attribute's rules. The dialog first counts the entries that violate
 * them.
 */
const SetButton = ({ daemon, suffix, onDone }: RuleActions) => {
  const [isOpen, setOpen] = useState(false);
  const [name, setName] = useState("");
  const [text, setText] = useState("");
  const [told, setTold] = useState<{ readonly text: string; readonly isCounted: boolean } | undefined>();
  if (!useContext(CanAct)) return null;
  const words = text.split(/\s+/).filter((word) => word !== "");
  const act = async (isDry: boolean): Promise<void> => {
    try {
      const { breaks } = await daemon.changeRules({ name: name.trim(), rules: words }, isDry);
      setTold({ text: breaksText(breaks), isCounted: true });
      if (isDry) return;
      setOpen(false);
      onDone();
    } catch (error) {
      setTold({ text: `Failed: ${(error as Error).message}`, isCounted: false });
    }
  };
  const edit = (set: (value: string) => void) => (event: { readonly currentTarget: HTMLInputElement }) => {
    set(event.currentTarget.value);
    setTold(undefined);
  };
  const isCounted = told?.isCounted === true;
  return (
    <>
      <button
        type="button"
        onClick={() => {
          setTold(undefined);
          setOpen(true);
        }}
      >
        Set…
      </button>
      {isOpen && (
        <Dialog
          title="Set rules for an attribute"
          command={TWINS.setRules(name.trim() || "product.price", words)(suffix)}
          action={isCounted ? "Set" : "Check"}
          onAction={() => void act(!isCounted)}
          onClose={() => setOpen(false)}
        >
          <label>
            Attribute
            <input type="text" placeholder="product.price" value={name} onInput={edit(setName)} />
          </label>
          <label>
            Rules
            <input type="text" placeholder="type=number required" value={text} onInput={edit(setText)} />
          </label>
          <p role="status">{told?.text}</p>
        </Dialog>
      )}
    </>
  );
};

const breaksText = (count: number): string => {
  if (count === 0) return "No entries violate these rules.";
  return `${count === 1 ? "1 entry violates" : `${count} entries violate`} these rules. Such entries are kept and listed as conflicts.`;
};
