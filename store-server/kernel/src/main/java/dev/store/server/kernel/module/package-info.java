/** The interface between a node and its modules, and the shared components that a module receives. */
@NullMarked
package dev.store.server.kernel.module;

import org.jspecify.annotations.NullMarked;
