package dev.store.server.mesh.xds.sidecar;

import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * A resource or traffic policy that an xDS client has rejected (NACK). The client is served without it.
 *
 * @param culprit names the resource or the policy; empty if it is not known which one is at fault
 * @param reason the client's error message
 * @param service the service that the culprit belongs to; null if it is unknown or shared by several services
 */
public record Rejection(
        ResourceKind kind,
        String culprit,
        String reason,
        long atMs,
        @Nullable ServiceKey service) {
    /**
     * The maximum number of rejections that are listed for one client and resource type, and in the status of a member.
     */
    public static final int MAX_LISTED = 10;

    /** Creates a rejection that is not attributed to one service. */
    public Rejection(ResourceKind kind, String culprit, String reason, long atMs) {
        this(kind, culprit, reason, atMs, null);
    }
}
