/**
 * How replayers run the definitions of signals. Start with {@link io.byssus.signals.run.SignalRun}.
 */
package io.byssus.signals.run;
