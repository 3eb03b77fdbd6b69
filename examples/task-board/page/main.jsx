import { openClient } from "concordat/client";
import { createRoot } from "react-dom/client";
import { kinds } from "../kinds.js";
import { Board } from "./board.jsx";
import { Login } from "./login.jsx";
import { endSession } from "./session.js";

const root = createRoot(document.getElementById("root"));

// The account is remembered on the device, so that the board also opens offline. The server trusts only its cookie.
const showLogin = () => {
  localStorage.removeItem("account");
  root.render(<Login onLogin={showBoard} />);
};

const showBoard = async (account) => {
  localStorage.setItem("account", JSON.stringify(account));
  const db = await openClient({ url: "/sync", user: account.user, kinds });

  // Unsent changes stay on the device, and are sent when the same user has logged in again.
  const logInAgain = () => db.close().then(showLogin);
  const logOut = async () => {
    const { unsent, rejected } = db.status();
    if (unsent + rejected.length > 0 && !confirm("Some changes are not saved on the server. Discard them?")) return;
    await db.close({ erase: true, discardUnsent: true });
    endSession();
    showLogin();
  };
  root.render(<Board db={db} account={account} onLogOut={logOut} onLogInAgain={logInAgain} />);
};

const account = JSON.parse(localStorage.getItem("account"));
if (account) showBoard(account);
else showLogin();

navigator.serviceWorker?.register("/worker.js?files=/main.js,/style.css");
