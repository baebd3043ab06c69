/** The {@code store cert} commands: a small built-in certificate authority (CA). */
@NullMarked
package dev.store.cli.certificates;

import org.jspecify.annotations.NullMarked;
