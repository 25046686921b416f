/** How replayers run the definitions of views. Start with {@link io.byssus.views.run.ViewRun}. */
package io.byssus.views.run;
