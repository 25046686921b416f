/** Carries the rows of table topics to a target, such as the namespaces of results. */
package io.byssus.engine.feed;
