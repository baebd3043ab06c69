@NullMarked
package dev.store.server.service.locks;

import org.jspecify.annotations.NullMarked;
