import { CircleAlert, CircleCheck, CircleMinus, Info, type LucideIcon, RefreshCw, TriangleAlert } from "lucide-preact";
import type { ComponentChildren } from "preact";
import type { Tone } from "../model/tone.js";

export interface ToneMarkProps {
  readonly tone: Tone;
  /**
   * Whether the icon precedes a message instead of a state. With the neutral tone, a message uses the information icon
   * instead of the icon for an inactive state.
   */
  readonly isMessage?: boolean;
}

/**
 * Renders an icon whose shape and colour indicate the severity. The icon is decorative, because the adjacent text
 * conveys the same information.
 */
export const ToneMark = ({ tone, isMessage }: ToneMarkProps) => {
  const Icon = isMessage && tone === "neutral" ? Info : ICONS[tone];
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
  neutral: CircleMinus,
  "under-way": RefreshCw,
  warning: TriangleAlert,
  trouble: CircleAlert,
};
