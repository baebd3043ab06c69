/** The import of another system's keys and znodes, with their metadata. */
@NullMarked
package dev.store.server.keys.imports;

import org.jspecify.annotations.NullMarked;
