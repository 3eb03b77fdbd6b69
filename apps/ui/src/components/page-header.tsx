import { ChevronLeft } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useShell } from "./shell-context.js";

export interface PageHeaderProps {
  readonly title: string;
  /** The title of the browser tab. By default, it is the heading. */
  readonly tab?: string;
  /** The ID of the heading, for `aria-labelledby`. */
  readonly id?: string;
  /** Badges to show next to the heading. */
  readonly badges?: ComponentChildren;
  readonly description?: ComponentChildren;
  /** The link to the list that the page belongs to. */
  readonly parent?: { readonly label: string; readonly href: string };
  /** The page's actions. */
  readonly children?: ComponentChildren;
}

/**
 * Renders the heading of a page with its actions. If navigation has removed the focused element, the heading takes
 * focus so that keyboard and screen reader users continue from here.
 */
export const PageHeader = ({ title, tab = title, id, badges, description, parent, children }: PageHeaderProps) => {
  const { onTitle } = useShell();
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    onTitle(tab);
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true });
    return () => onTitle(undefined);
  }, [onTitle, tab]);
  return (
    <div class="page-header">
      <div class="page-heading">
        {parent && (
          <a class="parent-link" href={parent.href}>
            <ChevronLeft />
            {parent.label}
          </a>
        )}
        <div class="page-title">
          <h1 id={id} ref={heading} tabIndex={-1}>
            <bdi>{title}</bdi>
          </h1>
          {badges}
        </div>
        {description && <p class="page-description">{description}</p>}
      </div>
      <div class="page-actions">{children}</div>
    </div>
  );
};
