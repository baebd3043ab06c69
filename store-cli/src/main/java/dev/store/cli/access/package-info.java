/** The commands for authentication and role-based access control (RBAC): users, roles, tokens and permissions. */
@NullMarked
package dev.store.cli.access;

import org.jspecify.annotations.NullMarked;
