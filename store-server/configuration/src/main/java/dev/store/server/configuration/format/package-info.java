/** Content formats: parsing, conversion to JSON, diffs and placeholder substitution. */
@NullMarked
package dev.store.server.configuration.format;

import org.jspecify.annotations.NullMarked;
