/** Returns whether `token`, the first byte of an item, starts an array or a map. */
export const isContainer = (token: number): boolean =>
  (token >= 0x80 && token < 0xa0) || (token >= 0xdc && token <= 0xdf);

/** Returns whether `token` starts a map. The caller must already know that it starts a container. */
export const isMap = (token: number): boolean => token >> 4 === 0x8 || token >= 0xde;

export const isText = (token: number): boolean => token >> 5 === 0x5 || (token >= 0xd9 && token <= 0xdb);
