/** Reads YAML settings and reports every problem with its line and column. */
package io.byssus.runtime.config;
