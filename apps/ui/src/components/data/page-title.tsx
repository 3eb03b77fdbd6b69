import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useData } from "./data-context.js";

export interface PageTitleProps {
  readonly id: string;
  /** The title of the browser tab. */
  readonly tab: string;
  /** A value that changes whenever part of the page is replaced, since the replaced part may have had focus. */
  readonly part?: string | boolean;
  readonly children: ComponentChildren;
}

/**
 * Renders the heading of a page. If navigation has removed the focused element, the heading takes focus so that
 * keyboard and screen reader users continue from here.
 */
export const PageTitle = ({ id, tab, part, children }: PageTitleProps) => {
  const { onTitle } = useData();
  useEffect(() => {
    onTitle(tab);
    return () => onTitle(undefined);
  }, [onTitle, tab]);
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true });
  }, [part]);
  return (
    <h1 id={id} ref={heading} tabIndex={-1}>
      <bdi>{children}</bdi>
    </h1>
  );
};
