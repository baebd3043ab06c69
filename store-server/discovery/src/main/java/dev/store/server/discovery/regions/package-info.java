/** The view of the links to other regions and of their imports, with the age of each copy. */
@NullMarked
package dev.store.server.discovery.regions;

import org.jspecify.annotations.NullMarked;
