/** How much namespaces may have, and what they use. */
@NullMarked
package dev.store.server.core.quota;

import org.jspecify.annotations.NullMarked;
