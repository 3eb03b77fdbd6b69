/**
 * The switch for the short cuts that reads, local writes and replicated writes take for ordinary values. Tests turn it
 * off, to check that the general code has the same outcomes and stores the same rows.
 */
export const WRITE_PLANS = {
  areEnabled: true,
  /**
   * The number of elements or keys, including removed ones, from which a write checks only the changed parts of a set
   * or map. Below this size, a pass over all parts costs less than finding the changed ones.
   */
  largePartsMin: 32,
};
