/** Authorization tests across all interfaces of a node. */
@NullMarked
package dev.store.server.authorization;

import org.jspecify.annotations.NullMarked;
