import { Boxes, Calculator, ReceiptText, ShoppingBasket, UserRound } from "lucide-react";
import { useEffect, useState } from "react";
import { flushSync } from "react-dom";
import { findOpenDialog, isStrayCharacter } from "./parts/scanner.tsx";
import { NextDayNote, Notices, SyncStatus } from "./parts/sync-status.tsx";
import { CashUp } from "./screens/cash-up.tsx";
import { Sales } from "./screens/sales.tsx";
import { Sell } from "./screens/sell.tsx";
import { Stock } from "./screens/stock.tsx";
import { useSession } from "./session.ts";
import { useBasket } from "./use-basket.ts";

const SCREEN_ICONS = { Sell: ShoppingBasket, Sales: ReceiptText, Stock: Boxes, "Cash-up": Calculator };

export const App = () => {
  const { shop, till, cashier, changeCashier } = useSession();
  const [screen, setScreen] = useState("Sell");
  const basket = useBasket();

  // A scan goes to the search field, wherever the focus is. A screen without that field changes to "Sell".
  useEffect(() => {
    const findField = () => document.querySelector<HTMLInputElement>(".search input");
    const captureTyping = (event: KeyboardEvent): void => {
      if (!isStrayCharacter(event) || findOpenDialog()) return;
      if (!findField()) flushSync(() => setScreen("Sell"));
      findField()?.focus();
      findField()?.select();
    };
    addEventListener("keydown", captureTyping, { capture: true });
    return () => removeEventListener("keydown", captureTyping, { capture: true });
  }, []);

  return (
    // public/updates.js loads no new release while an element has `data-busy`.
    <div className="till" data-busy={basket.isEmpty ? undefined : ""}>
      <header>
        <h1 className="grow">
          {shop.name} <small>{till.name}</small>
        </h1>
        <SyncStatus />
        <button type="button" className="badge cashier" title="Change cashier" onClick={changeCashier}>
          <UserRound /> {cashier.name}
        </button>
      </header>
      <nav>
        <img src="/icon.svg" alt="" />
        {Object.entries(SCREEN_ICONS).map(([name, Icon]) => (
          <button key={name} type="button" aria-current={name === screen} onClick={() => setScreen(name)}>
            <Icon /> {name}
          </button>
        ))}
      </nav>
      <main>
        <Notices />
        <NextDayNote />
        {screen === "Sell" && <Sell basket={basket} />}
        {screen === "Sales" && <Sales />}
        {screen === "Stock" && <Stock />}
        {screen === "Cash-up" && <CashUp />}
      </main>
    </div>
  );
};
