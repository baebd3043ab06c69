/** The order and the pace in which a member admits work. */
@NullMarked
package dev.store.server.core.admission;

import org.jspecify.annotations.NullMarked;
