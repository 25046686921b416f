/** What dispatchers do for views. */
package io.byssus.views.service;
