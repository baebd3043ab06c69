/** Approval rules, change requests and the emergency override. */
@NullMarked
package dev.store.server.configuration.release.review;

import org.jspecify.annotations.NullMarked;
