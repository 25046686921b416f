/** DynamoDB: settings, clients and key types. */
package io.byssus.tables.dynamodb;
