package dev.store.server.face;

import dev.store.server.core.module.ServerModule;

/**
 * The released name of a {@link ServerModule}, which is part of the signature of {@code StoreServer.start}.
 *
 * @deprecated implement {@link ServerModule}
 */
@Deprecated
public interface Face extends ServerModule {}
