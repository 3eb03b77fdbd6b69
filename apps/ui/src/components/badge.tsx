import type { ComponentChildren } from "preact";
import type { Tone } from "../model/tone.js";

/** Renders a short label, such as a role, an area or a count. */
export const Badge = ({
  tone = "neutral",
  children,
}: {
  readonly tone?: Tone;
  readonly children: ComponentChildren;
}) => <span class={`badge ${tone}`}>{children}</span>;
