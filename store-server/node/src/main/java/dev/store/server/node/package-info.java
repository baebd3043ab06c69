/** Runs a node, standalone or embedded: the command line, the checks before a start, and snapshot restore. */
@NullMarked
package dev.store.server.node;

import org.jspecify.annotations.NullMarked;
