/** The interface between a node and its modules, and the shared components that a module receives. */
@NullMarked
package dev.store.server.core.module;

import org.jspecify.annotations.NullMarked;
