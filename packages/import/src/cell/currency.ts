/** A cell such as `$9.00`, divided into its parts. */
export interface Price {
  readonly currency: string;
  /** The number as it was written, with a leading minus sign if it is negative. */
  readonly amount: string;
}

/** A currency sign with an optional country, as in US$, a three-letter code, or a common abbreviation. */
const SYMBOL = /[A-Z]{0,3}\p{Sc}|[A-Z]{3}|kr\.?|Fr\.|zł|Kč/u.source;
const AMOUNT = /\d(?:[\d.,'’\u00a0\u202f]*\d)?/.source;
const PRICE = new RegExp(`^[-−+(]?(?:(${SYMBOL})\\s*[-−+(]?(${AMOUNT})|(${AMOUNT})\\s*(${SYMBOL}))\\)?$`, "u");

/** Parses a number with a currency before or after it. Parentheses mean a negative amount, as in accounting. */
export const parsePrice = (cell: string): Price | undefined => {
  const match = PRICE.exec(cell.trim());
  if (match === null) return undefined;
  const currency = match[1] ?? match[4] ?? "";
  const sign = cell.replace(/[^-−+()]/g, "").replace(/^\+$/, "");
  if (!isCurrency(currency) || !["", "-", "−", "()"].includes(sign)) return undefined;
  return { currency, amount: `${sign && "-"}${match[2] ?? match[3]}` };
};

let knownCodes: ReadonlySet<string> | undefined;

const isCurrency = (symbol: string): boolean => {
  // 50¢ could mean either 50 or 0.5.
  if (!/^[A-Z]{3}$/.test(symbol)) return !/[¢￠]/.test(symbol);
  knownCodes ??= new Set(Intl.supportedValuesOf("currency"));
  return knownCodes.has(symbol);
};
