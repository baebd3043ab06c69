/** Services in several regions: their copies, and failover. */
@NullMarked
package dev.store.server.service.discovery.regions;

import org.jspecify.annotations.NullMarked;
