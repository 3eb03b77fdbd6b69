import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren } from "preact";

export interface EmptyStateProps {
  readonly icon: LucideIcon;
  readonly title: string;
  /** A button or a command that adds items to the list. */
  readonly action?: ComponentChildren;
  /** One or two sentences that say what would appear here. */
  readonly children?: ComponentChildren;
}

/** Renders the placeholder for a list that has no items. */
export const EmptyState = ({ icon: Icon, title, action, children }: EmptyStateProps) => (
  <div class="empty-state">
    <span class="empty-icon">
      <Icon />
    </span>
    <p class="empty-title">{title}</p>
    {children && <p>{children}</p>}
    {action}
  </div>
);
