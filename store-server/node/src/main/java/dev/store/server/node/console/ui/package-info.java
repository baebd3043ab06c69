/** Serves the files of the web console. */
@NullMarked
package dev.store.server.node.console.ui;

import org.jspecify.annotations.NullMarked;
