import { createServer, type Server } from "node:net";

interface Address {
  readonly host: string;
  readonly port: number;
}

const reserved = new Map<string, Server | Error>();

/** Binds a port now, for a listener that starts after the process has lost the right to bind that port. */
export const reservePort = async ({ host, port }: Address): Promise<void> => {
  const server = createServer((socket) => socket.destroy()).unref();
  const outcome = await new Promise<Server | Error>((resolve) => {
    server.once("error", resolve).listen({ host, port }, () => resolve(server));
  });
  reserved.set(`${host} ${port}`, outcome);
};

/**
 * Returns the server that has reserved an address, if any. Pass it to `listen` in place of the address.
 *
 * @throws the error of the operating system if the reservation has failed
 */
export const takeReservedPort = ({ host, port }: Address): Server | undefined => {
  const outcome = reserved.get(`${host} ${port}`);
  reserved.delete(`${host} ${port}`);
  if (outcome !== undefined && "message" in outcome) throw outcome;
  return outcome?.ref();
};
