/** The face for users and rights: who there is, what each may do, and how callers prove who they are. */
@NullMarked
package dev.store.server.service.access;

import org.jspecify.annotations.NullMarked;
