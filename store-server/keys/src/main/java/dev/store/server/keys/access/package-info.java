/** The access control service (RBAC), and authentication through external identity providers. */
@NullMarked
package dev.store.server.keys.access;

import org.jspecify.annotations.NullMarked;
