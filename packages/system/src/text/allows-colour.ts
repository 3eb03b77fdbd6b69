/** Returns whether colour is allowed. Any non-empty `NO_COLOR` disables it (https://no-color.org). */
export const allowsColour = (environment: NodeJS.ProcessEnv): boolean =>
  (environment.NO_COLOR ?? "") === "" && environment.TERM !== "dumb";
