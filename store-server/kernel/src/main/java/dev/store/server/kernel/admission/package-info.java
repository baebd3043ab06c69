/** The order and the pace in which a member admits work. */
@NullMarked
package dev.store.server.kernel.admission;

import org.jspecify.annotations.NullMarked;
