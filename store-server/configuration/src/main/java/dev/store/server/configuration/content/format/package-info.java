/** Content formats: parsing, conversion to JSON, diffs and placeholder substitution. */
@NullMarked
package dev.store.server.configuration.content.format;

import org.jspecify.annotations.NullMarked;
