@NullMarked
package dev.store.server.compat.consul;

import org.jspecify.annotations.NullMarked;
