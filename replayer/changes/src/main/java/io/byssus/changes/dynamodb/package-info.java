/**
 * Captures DynamoDB tables by scans and DynamoDB Streams. Start at {@link
 * io.byssus.changes.dynamodb.TableFollower}, which explains how the two are ordered.
 */
package io.byssus.changes.dynamodb;
