/**
 * The switch for the short cuts that reads, local writes and replicated writes take for ordinary values. Tests turn it
 * off, to check that the general code has the same outcomes and stores the same rows.
 */
export const WRITE_PLANS = { areEnabled: true };
