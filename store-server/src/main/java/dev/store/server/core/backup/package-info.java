/** The interface between the continuous backup and the maintenance service. */
@NullMarked
package dev.store.server.core.backup;

import org.jspecify.annotations.NullMarked;
