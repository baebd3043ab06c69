@NullMarked
package dev.store.server.compat.eureka;

import org.jspecify.annotations.NullMarked;
