export * from "@concordat/client/conformance";
