@NullMarked
package dev.store.server.compat.dns;

import org.jspecify.annotations.NullMarked;
