/** The export, plan and application of a cluster's setup. Each feature adds a {@code SetupPart} for its kind of item. */
@NullMarked
package dev.store.server.keys.setup;

import org.jspecify.annotations.NullMarked;
