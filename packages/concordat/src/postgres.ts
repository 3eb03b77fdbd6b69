export * from "@concordat/postgres-bridge";
export * from "@concordat/storage-postgres";
