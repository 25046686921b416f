/** What all commands share: streams, options, exit codes and the plug-in interface. */
package io.byssus.cli.core;
