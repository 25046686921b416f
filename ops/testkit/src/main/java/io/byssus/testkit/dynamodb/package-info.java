/** Servers with the API of DynamoDB and DynamoDB Streams. They need Jackson on the class path. */
package io.byssus.testkit.dynamodb;
