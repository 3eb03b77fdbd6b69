import { CircleAlert, CircleCheck, CircleDashed, type LucideIcon, RefreshCw, TriangleAlert } from "lucide-preact";
import type { ComponentChildren } from "preact";
import type { Tone } from "../model/tone.js";

/**
 * Renders an icon whose shape and colour indicate the severity. It is decorative, because the adjacent text says the
 * same.
 */
export const ToneMark = ({ tone }: { readonly tone: Tone }) => {
  const Icon = ICONS[tone];
  return <Icon class={`mark ${tone}`} />;
};

/** Renders a status text with its severity icon. */
export const ToneText = ({ tone, children }: { readonly tone: Tone; readonly children: ComponentChildren }) => (
  <span class={`state ${tone}`}>
    <ToneMark tone={tone} />
    {children}
  </span>
);

const ICONS: Readonly<Record<Tone, LucideIcon>> = {
  well: CircleCheck,
  neutral: CircleDashed,
  "under-way": RefreshCw,
  warning: TriangleAlert,
  trouble: CircleAlert,
};
