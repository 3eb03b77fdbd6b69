import type { ComponentChildren } from "preact";

export interface SectionProps {
  readonly title: string;
  readonly note?: string;
  readonly action?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** Renders a titled section, which screen readers can navigate to as a landmark. */
export const Section = ({ title, note, action, children }: SectionProps) => {
  const id = `section-${title.toLowerCase().replaceAll(" ", "-")}`;
  return (
    <section class="section" aria-labelledby={id}>
      <div class="heading">
        <h2 id={id}>{title}</h2>
        {note !== undefined && <p>{note}</p>}
        {action}
      </div>
      {children}
    </section>
  );
};
