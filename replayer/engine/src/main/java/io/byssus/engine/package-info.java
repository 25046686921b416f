/** What every family needs to run a generation: its plan, group membership, offsets and removal. */
package io.byssus.engine;
