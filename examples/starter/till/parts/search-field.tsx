import { Search } from "lucide-react";
import { type Dispatch, type SetStateAction, useRef } from "react";
import type { Entry } from "../../shared/kinds.ts";
import type { ProductFilter } from "../queries.ts";
import { useSession } from "../session.ts";
import { useScanReport } from "./scanner.tsx";

interface SearchFieldProps {
  value: string;
  where: ProductFilter;
  onChange: Dispatch<SetStateAction<string>>;
  onScan: (product: Entry<"product">) => void;
}

/** The field for searches and barcodes. */
export const SearchField = ({ value, where, onChange, onScan }: SearchFieldProps) => {
  const { db } = useSession();
  const input = useRef<HTMLInputElement>(null);
  const report = useScanReport();

  const scan = async (): Promise<void> => {
    // The next scan replaces the selected text.
    input.current?.select();
    const sku = value.trim();
    const [product, duplicate] = (await db.kinds.product.query({ where: { ...where, sku } })).entries;
    if (duplicate) return report(`Several products have the SKU "${sku}". Search for the product by its name.`);
    // Words without a digit are a search. The notice outlasts the next scan, which replaces the search results.
    if (!product) return /\d/.test(sku) ? report(`No product on this screen has the SKU "${sku}".`) : undefined;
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
