/** The training run that creates the class archive (AOT cache), which shortens the CLI's start-up. */
@NullMarked
package dev.store.cli.training;

import org.jspecify.annotations.NullMarked;
