@NullMarked
package dev.store.server.service.traffic;

import org.jspecify.annotations.NullMarked;
