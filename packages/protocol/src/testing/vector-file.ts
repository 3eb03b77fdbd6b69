import { readFileSync } from "node:fs";
import { ProtocolError } from "../protocol-error.js";

/*
 * Reads a file of test vectors. The vectors belong to the protocol specification, and change only together with it.
 */

export const vectorFile = <T>(name: string): T =>
  JSON.parse(readFileSync(new URL(`../../vectors/${name}.json`, import.meta.url), "utf8")) as T;

export const bytesOf = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, "hex"));

export const hexOf = (...parts: readonly Uint8Array[]): string => Buffer.concat(parts).toString("hex");

/** Returns the code of the peer error that `run` throws, or "accepted" if it does not throw. */
export const codeOf = (run: () => unknown): string => {
  try {
    run();
  } catch (error) {
    if (error instanceof ProtocolError && error.blame === "peer") return error.code;
    throw error;
  }
  return "accepted";
};

/** A hexadecimal string, or a repeated one in which `########` is replaced with the repetition number. */
export type Piece = string | { readonly repeat: number; readonly of: string };

export const bytesOfPieces = (pieces: readonly Piece[]): Uint8Array =>
  new Uint8Array(Buffer.concat(pieces.map((piece) => (typeof piece === "string" ? bytesOf(piece) : repeated(piece)))));

const repeated = ({ repeat, of }: Exclude<Piece, string>): Uint8Array => {
  if (!of.includes("########")) return new Uint8Array(Buffer.alloc((repeat * of.length) / 2, of, "hex"));
  const numbered = (_: unknown, index: number): string => of.replace("########", index.toString(16).padStart(8, "0"));
  return bytesOf(Array.from({ length: repeat }, numbered).join(""));
};
