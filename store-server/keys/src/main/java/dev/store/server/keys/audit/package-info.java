/** The audit log: administrative actions, logins and denials, as JSON lines in a local file. */
@NullMarked
package dev.store.server.keys.audit;

import org.jspecify.annotations.NullMarked;
