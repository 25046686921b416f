/** Events from another Kafka cluster. */
package io.byssus.systemtests.remote;
