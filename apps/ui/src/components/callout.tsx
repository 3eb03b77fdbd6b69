import type { ComponentChildren } from "preact";
import type { Tone } from "../model/tone.js";
import { ToneMark } from "./tone-mark.js";

/** Renders a note that stands out from the surrounding text, such as a warning in a dialog. */
export const Callout = ({ tone, children }: { readonly tone: Tone; readonly children: ComponentChildren }) => (
  <div class={`callout ${tone}`}>
    <ToneMark tone={tone} isMessage />
    <div>{children}</div>
  </div>
);
