/** Users, roles, tokens and logins: what is stored of them, and how it is changed, for all interfaces that deal with them. */
@NullMarked
package dev.store.server.core.access;

import org.jspecify.annotations.NullMarked;
