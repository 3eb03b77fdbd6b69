// Only the server can remove the session's cookie. A log-out without a connection is therefore remembered, and is sent
// when the server can be reached again.
const LOGGED_OUT = "loggedOut";

const sendLogOut = async () => {
  if (!localStorage.getItem(LOGGED_OUT)) return;
  const response = await fetch("/session", { method: "DELETE" }).catch(() => undefined);
  if (response?.ok) localStorage.removeItem(LOGGED_OUT);
};

let loggingOut = sendLogOut();

const retryLogOut = () => {
  loggingOut = loggingOut.then(sendLogOut);
  return loggingOut;
};
addEventListener("online", retryLogOut);

export const endSession = () => {
  localStorage.setItem(LOGGED_OUT, "true");
  retryLogOut();
};

/** Logs in, and returns the server's response. An earlier log-out goes first, so that it cannot end the new session. */
export const startSession = async (credentials) => {
  await retryLogOut();
  const response = await fetch("/session", { method: "POST", body: JSON.stringify(credentials) });
  if (response.ok) localStorage.removeItem(LOGGED_OUT);
  return response;
};
