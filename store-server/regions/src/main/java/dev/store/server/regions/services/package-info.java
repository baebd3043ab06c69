/** Services in several regions: their copies, and failover. */
@NullMarked
package dev.store.server.regions.services;

import org.jspecify.annotations.NullMarked;
