/** The list of forgotten users, which dispatchers write and replayers read. */
package io.byssus.signals.forget;
