@NullMarked
package dev.store.server.compat.xds;

import org.jspecify.annotations.NullMarked;
