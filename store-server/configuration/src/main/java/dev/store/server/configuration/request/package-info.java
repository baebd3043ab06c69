/** Entry names, and the validation and permissions of configuration requests. */
@NullMarked
package dev.store.server.configuration.request;

import org.jspecify.annotations.NullMarked;
