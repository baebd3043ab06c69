@NullMarked
package dev.store.server.service.configuration;

import org.jspecify.annotations.NullMarked;
