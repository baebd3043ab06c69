/** Whom a gray release chooses, be it one of a configuration entry or of a traffic policy. */
@NullMarked
package dev.store.server.core.canary;

import org.jspecify.annotations.NullMarked;
