/** The copies of configuration groups between regions. */
@NullMarked
package dev.store.server.service.configuration.regions;

import org.jspecify.annotations.NullMarked;
