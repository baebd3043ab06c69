/** The mechanism behind settings: typed declarations, raw values with their sources, and YAML parsing. */
@NullMarked
package dev.store.server.kernel.settings.parsing;

import org.jspecify.annotations.NullMarked;
