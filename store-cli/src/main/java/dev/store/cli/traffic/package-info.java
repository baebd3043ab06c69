/** The {@code store traffic} commands, which manage the routing policies of services. */
@NullMarked
package dev.store.cli.traffic;

import org.jspecify.annotations.NullMarked;
