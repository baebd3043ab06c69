/** The {@code store namespace} commands, which show usage and set quotas. */
@NullMarked
package dev.store.cli.namespaces;

import org.jspecify.annotations.NullMarked;
