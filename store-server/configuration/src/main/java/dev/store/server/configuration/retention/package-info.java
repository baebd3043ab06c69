/** The leader's job that deletes old versions and deleted entries. */
@NullMarked
package dev.store.server.configuration.retention;

import org.jspecify.annotations.NullMarked;
