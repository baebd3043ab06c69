/** The module that serves the JSON API and the web console. */
@NullMarked
package dev.store.server.node.console;

import org.jspecify.annotations.NullMarked;
