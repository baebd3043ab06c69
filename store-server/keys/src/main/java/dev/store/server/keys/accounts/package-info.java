/** The storage of users, roles, tokens and logins, shared by all interfaces. */
@NullMarked
package dev.store.server.keys.accounts;

import org.jspecify.annotations.NullMarked;
