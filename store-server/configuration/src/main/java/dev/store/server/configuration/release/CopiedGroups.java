package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.GroupHome;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.discovery.regions.GroupHomes;
import dev.store.server.discovery.regions.RegionView;
import java.util.Map;

/**
 * Keeps the groups whose home is another region read-only. Retention and purges stay possible, because they concern only this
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

    void requireWritable(Edit edit) {
        EntryName name = edit.name();
        String home = regions.home(name.namespace(), name.group()).orElse(null);
        if (home != null) {
            throw new StoreException(
                    ErrorCode.READ_ONLY_COPY,
                    "group " + name.group() + " of namespace " + name.namespace() + " is a copy from region " + home
                            + "; change it there, or run \"store region detach\" if that region is lost",
                    Map.of("home", home, "group", name.group()),
                    null);
        }
        GroupHome moved = regions.moved(name.namespace(), name.group()).value();
        // A group with a canary release could not be imported.
        boolean aborts = edit instanceof Edit.EndCanary end && !end.promotes();
        if (GroupHomes.excludes(moved, regions.own()) && !aborts) {
            throw new StoreException(
                    ErrorCode.READ_ONLY_COPY,
                    GroupHomes.refusal(moved),
                    Map.of("home", moved.getHome(), "group", name.group()),
                    null);
        }
    }
}
