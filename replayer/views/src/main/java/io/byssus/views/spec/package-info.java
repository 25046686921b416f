/** The kind of definitions that declares materialised views. */
package io.byssus.views.spec;
