/** Checks a view against the definitions of its tables, and plans its generations. */
package io.byssus.views.plan;
