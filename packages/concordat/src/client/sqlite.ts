export * from "@concordat/client/sqlite";
