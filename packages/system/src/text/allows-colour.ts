/** https://no-color.org: any value except an empty one disables colour. */
export const allowsColour = (environment: NodeJS.ProcessEnv): boolean =>
  (environment.NO_COLOR ?? "") === "" && environment.TERM !== "dumb";
