/** The rules that select instances for a canary release of a configuration entry or a traffic policy. */
@NullMarked
package dev.store.server.configuration.canary;

import org.jspecify.annotations.NullMarked;
