import { Search } from "lucide-react";
import { type Dispatch, type SetStateAction, useEffect, useRef } from "react";
import type { Entry } from "../../shared/kinds.ts";
import type { ProductFilter } from "../queries.ts";
import { useSession } from "../session.ts";

interface SearchFieldProps {
  value: string;
  where: ProductFilter;
  onChange: Dispatch<SetStateAction<string>>;
  onScan: (product: Entry<"product">) => void;
}

/** The field for searches and barcodes. A barcode scanner is a keyboard that types an SKU, and then presses Enter. */
export const SearchField = ({ value, where, onChange, onScan }: SearchFieldProps) => {
  const { db } = useSession();
  const input = useRef<HTMLInputElement>(null);

  /** Selects the text, so that the next scan replaces it. */
  const select = (): void => {
    input.current?.focus();
    input.current?.select();
  };

  // Without this, the scanner's Enter would press the button that the cashier has tapped last.
  useEffect(() => {
    const captureTyping = ({ key, ctrlKey, metaKey, target }: KeyboardEvent): void => {
      const isInField = target instanceof Element && target.matches("input, select, textarea");
      if (/^\S$/.test(key) && !ctrlKey && !metaKey && !isInField) select();
    };
    addEventListener("keydown", captureTyping);
    return () => removeEventListener("keydown", captureTyping);
  }, []);

  const scan = async (): Promise<void> => {
    select();
    const [product, duplicate] = (await db.kinds.product.query({ where: { ...where, sku: value.trim() } })).entries;
    // The search results then show the cashier that no product, or more than one, has this SKU.
    if (!product || duplicate) return;
    onScan(product);
    onChange((current) => (current === value ? "" : current));
  };

  return (
    <label className="search">
      <Search />
      <input
        ref={input}
        type="search"
        aria-label="Search or scan"
        placeholder="Search or scan"
        value={value}
        onChange={(event) => onChange(event.target.value)}
        onKeyDown={(event) => {
          if (event.key !== "Enter") return;
          // A scan may open a dialog, whose first button must not receive this key.
          event.preventDefault();
          void scan();
        }}
      />
    </label>
  );
};
