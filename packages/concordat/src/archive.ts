export { type ParquetArchiveOptions, parquetArchive } from "@concordat/archive";
