import type { LucideIcon } from "lucide-preact";
import type { ComponentProps } from "preact";

/**
 * The visual style of a button. Use one `primary` button per view, and `dangerous` for an action that destroys data.
 */
export type ButtonVariant = "primary" | "dangerous" | "quiet";

export interface ButtonLook {
  readonly variant?: ButtonVariant | undefined;
  readonly icon?: LucideIcon | undefined;
  /** Makes the button compact, for a table row. */
  readonly isSmall?: boolean | undefined;
}

export const Button = ({
  variant,
  icon: Icon,
  isSmall,
  children,
  ...others
}: ButtonLook & ComponentProps<"button">) => (
  <button type="button" class={classOf(variant, isSmall)} {...others}>
    {Icon && <Icon />}
    {children}
  </button>
);

/** Renders a link that looks like a button. */
export const LinkButton = ({ variant, icon: Icon, isSmall, children, ...others }: ButtonLook & ComponentProps<"a">) => (
  <a class={`button ${classOf(variant, isSmall)}`} {...others}>
    {Icon && <Icon />}
    {children}
  </a>
);

const classOf = (variant: ButtonVariant | undefined, isSmall: boolean | undefined): string =>
  [variant, isSmall && "small"].filter(Boolean).join(" ");
