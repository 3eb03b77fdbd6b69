export * from "@concordat/client/react";
