/** How changes flow through the graph of definitions, and how to wait until they have passed. */
package io.byssus.tables.flow;
