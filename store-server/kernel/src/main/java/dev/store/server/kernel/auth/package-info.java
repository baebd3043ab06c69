/** Authentication and authorization (RBAC) of client requests on every interface, and the hooks for the audit log. */
@NullMarked
package dev.store.server.kernel.auth;

import org.jspecify.annotations.NullMarked;
