/**
 * The definitions, the workload and the receiver of {@code byssus demo planners}. The kill run of
 * the system tests uses them too.
 */
package io.byssus.demo.planners;
