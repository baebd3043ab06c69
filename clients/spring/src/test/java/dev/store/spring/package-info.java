@NullMarked
package dev.store.spring;

import org.jspecify.annotations.NullMarked;
