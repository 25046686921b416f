/** One pass through capture, a view, a sink and a signal, without faults. */
package io.byssus.systemtests.smoke;
