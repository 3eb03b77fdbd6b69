/**
 * The environment variables as they were when the benchmark started. Package installations need them, because the
 * benchmark removes `NODE_EXTRA_CA_CERTS`, without which a private registry may not be trusted.
 */
export const USER_ENVIRONMENT: NodeJS.ProcessEnv = { ...process.env };

/**
 * Removes `NODE_EXTRA_CA_CERTS` from the environment of the measured processes. Node.js parses those certificates at
 * startup, which would dominate the measured startup time. Few users set this variable.
 */
export const removeExtraCertificates = (): void => {
  delete process.env.NODE_EXTRA_CA_CERTS;
};
