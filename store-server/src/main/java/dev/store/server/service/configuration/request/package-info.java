/** Entry names, and the validation and permissions of configuration requests. */
@NullMarked
package dev.store.server.service.configuration.request;

import org.jspecify.annotations.NullMarked;
