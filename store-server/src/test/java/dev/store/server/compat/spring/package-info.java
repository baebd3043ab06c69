@NullMarked
package dev.store.server.compat.spring;

import org.jspecify.annotations.NullMarked;
