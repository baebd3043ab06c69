/** What the services and adapters share about other regions: links, imports, and the parts of a copy. */
@NullMarked
package dev.store.server.discovery.regions;

import org.jspecify.annotations.NullMarked;
