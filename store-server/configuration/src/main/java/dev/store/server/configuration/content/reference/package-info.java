/** Finds the references between entries, which are placeholders and Spring imports, and checks that they resolve. */
@NullMarked
package dev.store.server.configuration.content.reference;

import org.jspecify.annotations.NullMarked;
