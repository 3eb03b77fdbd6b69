import { useState } from "react";
import { startSession } from "./session.js";

export const Login = ({ onLogin }) => {
  const [error, setError] = useState();
  const submit = async (event) => {
    event.preventDefault();
    const response = await startSession(Object.fromEntries(new FormData(event.target))).catch(() => undefined);
    if (response?.ok) onLogin(await response.json());
    else setError(response ? "The name or the password is wrong." : "You need a connection to log in.");
  };
  return (
    <form className="login" onSubmit={submit}>
      <h1>Task board</h1>
      <p>Log in as ann, bob or cleo. The password is demo.</p>
      <label>
        Name <input name="user" autoComplete="username" autoCapitalize="none" required />
      </label>
      <label>
        Password <input name="password" type="password" autoComplete="current-password" required />
      </label>
      {error && <p role="alert">{error}</p>}
      <button type="submit" className="primary">
        Log in
      </button>
    </form>
  );
};
