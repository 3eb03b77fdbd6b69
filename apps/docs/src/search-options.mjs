// The site serializes these functions and runs them in the browser, so they must not refer to anything outside their
// own bodies.

/** The MiniSearch options for building and loading the index. */
export const INDEX_OPTIONS = {
  /** Drops stop words and stems the other words, so that a search for "undoing imports" matches. */
  processTerm: (term) => {
    const word = term.toLowerCase();
    if (/^(?:an?|the|to|of|in|on|for|by|and|or|is|do|i|my|its?|how|with)$/.test(word)) return null;
    return word.length > 4 ? word.replace(/(?:ing|ed|es|(?<!s)s|e)$/, "") : word;
  },
};

/** The options that apply to every search. */
export const SEARCH_OPTIONS = {
  fuzzy: 0.15,
  prefix: true,
  boost: { title: 4, titles: 2, text: 1 },
  /** Ranks the guides first, because someone who searches for a task usually wants instructions. */
  boostDocument: (id) => {
    if (/\/(?:guides|getting-started)\//.test(id)) return 3;
    return /\/(?:reference|errors)\//.test(id) ? 1 : 0.5;
  },
};
