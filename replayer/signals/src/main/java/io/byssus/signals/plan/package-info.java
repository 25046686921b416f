/** A generation's decisions, names, topics and stages, and whether it may replace another. */
package io.byssus.signals.plan;
