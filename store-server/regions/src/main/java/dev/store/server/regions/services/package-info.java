/** The copies of services between regions. */
@NullMarked
package dev.store.server.regions.services;

import org.jspecify.annotations.NullMarked;
