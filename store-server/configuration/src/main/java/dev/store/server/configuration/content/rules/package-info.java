/** The interface through which other modules check the entries that they interpret, such as traffic policies. */
@NullMarked
package dev.store.server.configuration.content.rules;

import org.jspecify.annotations.NullMarked;
