/** Tests of the container image's files, the Helm chart and the alert rules, without containers. */
package io.byssus.distribution.kubernetes;
