export { type ParquetArchiveOptions, parquetArchive } from "./parquet-archive.js";
export { parquetExport } from "./parquet-export.js";
