import type { ComponentChildren } from "preact";

/** Renders a card of labelled values. Its children are `Fact` elements. */
export const Facts = ({ children }: { readonly children: ComponentChildren }) => <dl class="facts">{children}</dl>;

export interface FactProps {
  readonly name: string;
  /** Gives a long value the width of two columns. */
  readonly isWide?: boolean;
  readonly children: ComponentChildren;
}

/** Renders one labelled value, or nothing if there is no value. */
export const Fact = ({ name, isWide, children }: FactProps) =>
  children === undefined || children === false ? null : (
    <div class={isWide ? "wide" : undefined}>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
