package dev.store.server.regions.copy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.Map;

/**
 * The error of a source that has the pinned history, but has lost writes that a copy has, as after a start on old disks. The copy remembers
 * it, because the source's revisions soon catch up, with other writes.
 */
public final class WentBack {
    /** What a copy then states as the revision that it has seen, until an operator accepts the source. */
    public static final long UNREACHABLE_REVISION = Long.MAX_VALUE;

    private static final String DETAIL = "went_back";

    private WentBack() {}

    public static StoreException error(String region) {
        return new StoreException(
                ErrorCode.LINK_FAILED,
                "region " + region
                        + " has lost writes that the copy has, as after a restore or a start on old disks; run \"store region resume "
                        + region + " --accept --dry-run\" to see the differences",
                Map.of(DETAIL, "true"),
                null);
    }

    public static boolean is(StoreException error) {
        return error.details().containsKey(DETAIL);
    }
}
