/** The encoding of the parts of a load from files; {@code FileLoadService} specifies it. */
package io.byssus.model.parts;
