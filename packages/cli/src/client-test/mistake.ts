/** Thrown when the tested client has done something wrong. The message is for the client's developer. */
export class Mistake extends Error {
  override readonly name = "Mistake";
}
