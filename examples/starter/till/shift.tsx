import { useLiveQuery } from "concordat/client/react";
import { ChevronRight } from "lucide-react";
import { useEffect, useState } from "react";
import { registerTablet } from "../shared/tablets.ts";
import { Action, Actions } from "../ui/actions.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Welcome } from "../ui/welcome.tsx";
import { App } from "./app.tsx";
import { SessionContext } from "./session.ts";
import { signOut, type Tablet } from "./sign-in.ts";

/** Asks who is selling, and then shows the till. The names are entries on the tablet, so this needs no network. */
export const Shift = ({ db, code }: Tablet) => {
  const tills = useLiveQuery(() => db.kinds.till.live({ where: { code } }), [db, code])?.entries;
  const shops = useLiveQuery(() => db.kinds.shop.live(), [db])?.entries;
  const cashiers = useLiveQuery(() => db.kinds.cashier.live({ orderBy: "name" }), [db])?.entries;
  const isClosed = useLiveQuery(() => db.liveStatus(), [db])?.problem?.code === "closed";
  const [name, setName] = useState(() => localStorage.getItem("cashier") ?? "");
  useEffect(() => localStorage.setItem("cashier", name), [name]);
  const till = tills?.[0]?.attributes;
  const shop = shops?.find(({ attributes }) => attributes.code === till?.area)?.attributes;

  // Headquarters must hear of a new tablet while that tablet is still online from its first download.
  const area = shop?.code;
  useEffect(() => {
    if (area) void db.transact((tx) => registerTablet(tx, { shop: area, till: code }));
  }, [db, area, code]);

  if (isClosed) return <SignedOut />;
  if (!tills || !shops || !cashiers) return null;
  if (!till || !shop) return <FirstDownload db={db} code={code} />;

  if (cashiers.some(({ attributes }) => attributes.name === name)) {
    const cashier = { name, shop: shop.code, till: code };
    return (
      <SessionContext value={{ db, shop, till, cashier, changeCashier: () => setName("") }}>
        <App />
      </SessionContext>
    );
  }

  return (
    <Welcome title="Who is selling?">
      <p>
        {shop.name} · {till.name}
      </p>
      <ul className="list">
        {cashiers.map(({ uuid, attributes }) => (
          <li key={uuid}>
            <button type="button" className="row" onClick={() => setName(attributes.name)}>
              <span className="round avatar" aria-hidden="true">
                {attributes.name[0]}
              </span>
              <b className="grow">{attributes.name}</b>
              <ChevronRight />
            </button>
          </li>
        ))}
      </ul>
      {cashiers.length === 0 && <p role="alert">This shop has no cashiers. Add them at headquarters.</p>}
      <SignOut db={db} code={code} />
    </Welcome>
  );
};

export const SignedOut = () => (
  <Welcome title="This till has been signed out">
    <p>Nobody can sell here until a manager signs in again.</p>
    <Actions>
      <Action work={async () => location.reload()}>Continue</Action>
    </Actions>
  </Welcome>
);

const FirstDownload = ({ db, code }: Tablet) => {
  const problem = useLiveQuery(() => db.liveStatus(), [db])?.problem;
  return (
    <Welcome title="Waiting for the shop">
      <p>If this message stays, check that headquarters has entries for this shop and for the till "{code}".</p>
      {problem && <p role="alert">{problem.message}</p>}
      <SignOut db={db} code={code} />
    </Welcome>
  );
};

const SignOut = ({ db, code }: Tablet) => {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      <button type="button" className="quiet" onClick={() => setIsOpen(true)}>
        Sign this till out
      </button>
      {isOpen && (
        <Dialog title={`Sign out "${code}"?`} onClose={() => setIsOpen(false)}>
          <p>
            This erases the shop's data and the basket from the tablet. Nobody can sell here until a manager signs in
            again.
          </p>
          <Actions>
            <Action look="danger" work={() => signOut({ db, code })}>
              Sign out
            </Action>
          </Actions>
        </Dialog>
      )}
    </>
  );
};
