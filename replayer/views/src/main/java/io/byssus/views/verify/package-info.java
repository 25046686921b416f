/** The operations that verify and explain documents. */
package io.byssus.views.verify;
