/** The commands for links between regions. */
@NullMarked
package dev.store.cli.regions;

import org.jspecify.annotations.NullMarked;
