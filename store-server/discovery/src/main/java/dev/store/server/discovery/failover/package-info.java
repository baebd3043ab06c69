/** The leader's choice of the service or region that gets the calls of a failed service. */
@NullMarked
package dev.store.server.discovery.failover;

import org.jspecify.annotations.NullMarked;
