/** The leader's job that deletes old versions and deleted entries. */
@NullMarked
package dev.store.server.configuration.upkeep;

import org.jspecify.annotations.NullMarked;
