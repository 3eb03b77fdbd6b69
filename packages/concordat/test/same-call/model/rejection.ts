/** Thrown inside the model when the manual says that a write is rejected. */
export class Rejection {}

export const reject = (): never => {
  throw new Rejection();
};
