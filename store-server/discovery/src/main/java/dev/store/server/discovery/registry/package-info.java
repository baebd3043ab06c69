/** Registry writes: registration, heartbeats, check results and the removal of critical instances. */
@NullMarked
package dev.store.server.discovery.registry;

import org.jspecify.annotations.NullMarked;
