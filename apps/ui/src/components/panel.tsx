import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";

export interface PanelProps {
  readonly title: string;
  readonly description?: ComponentChildren;
  /** The buttons next to the heading. */
  readonly actions?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** Renders a titled section of a page, which screen readers can navigate to as a landmark. */
export const Panel = ({ title, description, actions, children }: PanelProps) => {
  const id = useId();
  return (
    <section class="panel" aria-labelledby={id}>
      <div class="panel-heading">
        <div>
          <h2 id={id}>{title}</h2>
          {description && <p class="hint">{description}</p>}
        </div>
        <div class="page-actions">{actions}</div>
      </div>
      {children}
    </section>
  );
};
