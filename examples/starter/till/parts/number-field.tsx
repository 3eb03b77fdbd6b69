import type { ReactNode } from "react";
import { useSession } from "../session.ts";
import { useScanReport } from "./scanner.tsx";

/** A shorter number is more likely to be a quantity than an SKU. */
const SKU_LENGTH_MIN = 4;

interface NumberFieldProps {
  inputMode: "numeric" | "decimal";
  value: string;
  onChange: (value: string) => void;
  /** The label. */
  children: ReactNode;
}

/** A field for a quantity or an amount. Typing replaces its number, and a scanned SKU does not become a part of it. */
export const NumberField = ({ inputMode, value, onChange, children }: NumberFieldProps) => {
  const { db } = useSession();
  const report = useScanReport();

  const removeScan = async (): Promise<void> => {
    const endings = Array.from({ length: value.length - SKU_LENGTH_MIN + 1 }, (_, start) => value.slice(start));
    const { entries } = await db.kinds.product.query({ where: { sku: { in: endings } } });
    if (entries.length === 0) return;
    onChange(value.slice(0, -Math.max(...entries.map(({ attributes }) => attributes.sku.length))));
    report();
  };

  return (
    <label className="row">
      <span className="grow">{children}</span>
      <input
        inputMode={inputMode}
        size={7}
        value={value}
        onChange={(event) => onChange(event.target.value)}
        onFocus={(event) => event.target.select()}
        // A tap places the caret after the field has received the focus.
        onClick={(event) => event.currentTarget.select()}
        onKeyDown={(event) => event.key === "Enter" && void removeScan()}
      />
    </label>
  );
};
