/**
 * Reads Parquet files as Java values, in a bounded heap. Start with {@link
 * io.byssus.parquet.ParquetFile}. {@link io.byssus.parquet.ParquetOutput} writes files.
 *
 * <p>Apache Parquet's library parses the metadata, decodes the values and assembles the rows. This
 * package supplies the pages, because the library's file reader loads a whole row group into the
 * heap, and needs Hadoop for some codecs.
 */
package io.byssus.parquet;
