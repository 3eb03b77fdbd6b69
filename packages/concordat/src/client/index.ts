export * from "@concordat/client";
