/**
 * Lists and opens the files that warehouses and Spark write, in directories and in S3. Start with
 * {@link io.byssus.files.DataFolder}.
 */
package io.byssus.files;
