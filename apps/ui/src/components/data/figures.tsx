import { formatCount } from "../../model/quantity.js";

/** Renders the entry counts from an import or revert preview side by side. */
export const Figures = ({ counts }: { readonly counts: Readonly<Record<string, number>> }) => (
  <dl class="figures">
    {Object.entries(counts).map(([label, count]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd class={count === 0 ? "soft" : undefined}>{formatCount(count)}</dd>
      </div>
    ))}
  </dl>
);
