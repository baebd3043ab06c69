/** Approval rules, change requests and the emergency override. */
@NullMarked
package dev.store.server.configuration.review;

import org.jspecify.annotations.NullMarked;
