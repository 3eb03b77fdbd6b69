import { Check, Copy } from "lucide-preact";
import { useState } from "preact/hooks";
import { Button } from "./button.js";

export interface CommandLineProps {
  readonly command: string;
  /** Whether the text is a value, such as a token, instead of a command. A value is shown without a shell prompt. */
  readonly isValue?: boolean;
}

/** Renders a command with a button that copies it. */
export const CommandLine = ({ command, isValue = false }: CommandLineProps) => {
  const [copied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(command);
    setCopied(true);
    setTimeout(() => setCopied(false), COPIED_SHOWN_MS);
  };
  const label = copied ? "Copied" : "Copy";
  return (
    <div class={isValue ? "command value" : "command"}>
      <code>{command}</code>
      <Button
        variant="quiet"
        icon={copied ? Check : Copy}
        title={label}
        aria-label={`${label}: ${command}`}
        onClick={() => void copy()}
      />
    </div>
  );
};

const COPIED_SHOWN_MS = 1_500;
