/** The settings of Jackson and the conversions of JSON values that all packages share. */
@NullMarked
package dev.store.server.core.json;

import org.jspecify.annotations.NullMarked;
