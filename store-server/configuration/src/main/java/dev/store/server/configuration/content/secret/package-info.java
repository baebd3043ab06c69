/** Secret entries: their encryption, the keys, and the permission to read them. */
@NullMarked
package dev.store.server.configuration.content.secret;

import org.jspecify.annotations.NullMarked;
