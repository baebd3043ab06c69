/** What the node says about its own health. */
@NullMarked
package dev.store.server.core.health;

import org.jspecify.annotations.NullMarked;
