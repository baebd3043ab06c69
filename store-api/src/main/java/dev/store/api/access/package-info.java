/** The client for authentication and role-based access control (RBAC): users, roles, grants, tokens and quotas. */
@NullMarked
package dev.store.api.access;

import org.jspecify.annotations.NullMarked;
