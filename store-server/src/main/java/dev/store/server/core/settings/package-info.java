/** The mechanism behind settings: typed declarations, raw values with their sources, and YAML parsing. */
@NullMarked
package dev.store.server.core.settings;

import org.jspecify.annotations.NullMarked;
