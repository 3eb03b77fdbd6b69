import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren } from "preact";

export interface MenuProps {
  readonly label: string;
  readonly icon: LucideIcon;
  readonly children: ComponentChildren;
}

/** Renders a button that opens a panel below it. Escape or moving focus elsewhere closes the panel. */
export const Menu = ({ label, icon: Icon, children }: MenuProps) => (
  <details
    class="menu"
    onFocusOut={({ currentTarget, relatedTarget }) => {
      if (!currentTarget.contains(relatedTarget as Node | null)) currentTarget.open = false;
    }}
    onKeyDown={({ key, currentTarget }) => {
      if (key !== "Escape") return;
      currentTarget.open = false;
      currentTarget.querySelector("summary")?.focus();
    }}
  >
    <summary>
      <Icon />
      {label}
    </summary>
    {/* The panel can take focus, so that a click on its text does not close it. */}
    <div class="popup" tabIndex={-1}>
      {children}
    </div>
  </details>
);
