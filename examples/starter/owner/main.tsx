import { createRoot } from "react-dom/client";
import { Action, Actions } from "../ui/actions.tsx";
import { guardDoubleTaps } from "../ui/double-tap-guard.ts";
import { Failure, Welcome } from "../ui/welcome.tsx";
import { login } from "./api.ts";
import { App } from "./app.tsx";

const SignIn = () => (
  <Welcome title="Takings">
    <p>See what each shop has sold, and whether everything has arrived.</p>
    <Actions>
      <Action work={() => login.signIn()}>Sign in</Action>
    </Actions>
  </Welcome>
);

const showFailure = (error: unknown): void => root.render(<Failure error={error} />);
const root = createRoot(document.getElementById("app") as HTMLElement, { onUncaughtError: showFailure });

guardDoubleTaps();
login.resume().then((owner) => root.render(owner ? <App /> : <SignIn />), showFailure);
