/** The {@code store xds} commands, which configure and inspect the clients of the xDS control plane. */
@NullMarked
package dev.store.cli.xds;

import org.jspecify.annotations.NullMarked;
