/** The settings of Jackson and the conversions of JSON values that all packages share. */
@NullMarked
package dev.store.server.kernel.json;

import org.jspecify.annotations.NullMarked;
