/** The copies of configuration groups between regions. */
@NullMarked
package dev.store.server.regions.configuration;

import org.jspecify.annotations.NullMarked;
