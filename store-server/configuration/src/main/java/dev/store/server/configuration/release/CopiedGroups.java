package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.discovery.regions.RegionView;
import java.util.Map;

/**
 * Keeps the groups that are copied from another region read-only. Retention and purges stay possible, because they concern only this
 * cluster's history.
 */
public final class CopiedGroups {

    private final RegionView regions;

    public CopiedGroups(RegionView regions) {
        this.regions = regions;
    }

    public boolean isCopy(EntryName name) {
        return regions.home(name.namespace(), name.group()).isPresent();
    }

    void requireWritable(EntryName name) {
        String home = regions.home(name.namespace(), name.group()).orElse(null);
        if (home != null) {
            throw new StoreException(
                    ErrorCode.READ_ONLY_COPY,
                    "group " + name.group() + " of namespace " + name.namespace() + " is a copy from region " + home
                            + "; change it there, or run \"store region detach\" if that region is lost",
                    Map.of("home", home, "group", name.group()),
                    null);
        }
    }
}
