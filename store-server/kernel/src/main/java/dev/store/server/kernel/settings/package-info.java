/** The settings of a node, loaded from a file, the environment and flags into validated records. */
@NullMarked
package dev.store.server.kernel.settings;

import org.jspecify.annotations.NullMarked;
