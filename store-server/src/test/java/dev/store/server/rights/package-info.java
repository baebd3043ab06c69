/** Authorization tests across all interfaces of a node. */
@NullMarked
package dev.store.server.rights;

import org.jspecify.annotations.NullMarked;
