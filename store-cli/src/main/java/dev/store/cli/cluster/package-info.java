/** The {@code store cluster} commands, which run a cluster of node processes on this machine. */
@NullMarked
package dev.store.cli.cluster;

import org.jspecify.annotations.NullMarked;
