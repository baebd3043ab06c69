package dev.store.cli.demo;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.time.Duration;
import java.util.Optional;

/**
 * The sample data of a shop, which stays in a namespace until it is cleared.
 *
 * <p>The data uses ordinary names such as {@code payments}, so it must never be mixed with real data. Only an unused
 * namespace is filled, and only a namespace with the marker key is cleared. The marker is written first and deleted
 * last, so either operation can be repeated after an interruption.
 */
final class SampleData {
    /** The marker key. Its value lists the ids of the sample leases. */
    private static final String MARKER = "demo/sample-data";

    private final SampleCalls calls;

    SampleData(SampleCalls calls) {
        this.calls = calls;
    }

    /** Creates the data, and returns the lease of the locks. */
    long fill() {
        Optional<String> marker = marker();
        if (marker.isEmpty()) {
            requireUnused();
        }
        marker.ifPresent(this::revoke);
        long sessions = grant(Duration.ofDays(7));
        long locks = grant(Duration.ofDays(30));
        SampleKeys.put(calls, MARKER, ByteString.copyFromUtf8("leases " + sessions + " " + locks), 0);
        SampleAccess.fill(calls);
        SampleKeys.fill(calls, sessions);
        SampleServices.fill(calls);
        SampleLocks.fill(calls, locks);
        SampleConfiguration.fill(calls);
        return locks;
    }

    /** Removes the data. Returns false if the namespace has none. */
    boolean clear() {
        Optional<String> marker = marker();
        if (marker.isEmpty()) {
            return false;
        }
        revoke(marker.get());
        SampleConfiguration.clear(calls);
        SampleServices.clear(calls);
        SampleKeys.clear(calls);
        SampleAccess.clear(calls);
        SampleKeys.delete(calls, MARKER);
        return true;
    }

    private Optional<String> marker() {
        GetResponse response = calls.call(
                KVGrpc.getGetMethod(),
                GetRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setKey(ByteString.copyFromUtf8(MARKER))
                        .build());
        return response.hasEntry() ? Optional.of(response.getEntry().getValue().toStringUtf8()) : Optional.empty();
    }

    private void requireUnused() {
        String namespace = calls.namespace();
        RangeRequest keys = RangeRequest.newBuilder()
                .setNamespace(namespace)
                .setRange(Range.newBuilder()
                        .setKeys(KeySelector.newBuilder().setPrefix(ByteString.EMPTY))
                        .setKeysOnly(true)
                        .setLimit(1))
                .build();
        ListServicesRequest services = ListServicesRequest.newBuilder()
                .setNamespace(namespace)
                .setLimit(1)
                .build();
        ConfigListRequest entries = ConfigListRequest.newBuilder()
                .setNamespace(namespace)
                .setLimit(1)
                .build();
        ListQuotasRequest quotas =
                ListQuotasRequest.newBuilder().setNamespace(namespace).build();
        if (calls.call(KVGrpc.getRangeMethod(), keys).getResult().getEntriesCount() > 0
                || calls.call(DiscoveryGrpc.getListServicesMethod(), services).getServicesCount() > 0
                || calls.call(ConfigGrpc.getListMethod(), entries).getEntriesCount() > 0
                || calls.call(QuotasGrpc.getListQuotasMethod(), quotas).getNamespacesList().stream()
                        .anyMatch(NamespaceUse::hasQuota)) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "the namespace " + namespace + " already has keys, services, configuration or a quota",
                    "Choose an unused namespace, for example: store demo fill --namespace shop",
                    ExitCode.FAILED);
        }
    }

    private long grant(Duration timeToLive) {
        return calls.call(
                        LeaseGrpc.getGrantMethod(),
                        LeaseGrantRequest.newBuilder()
                                .setNamespace(calls.namespace())
                                .setTtlMs(timeToLive.toMillis())
                                .build())
                .getLeaseId();
    }

    private void revoke(String marker) {
        for (String word : marker.split(" ", -1)) {
            if (word.matches("[0-9]{1,19}")) {
                calls.callIgnoring(
                        LeaseGrpc.getRevokeMethod(),
                        LeaseRevokeRequest.newBuilder()
                                .setNamespace(calls.namespace())
                                .setLeaseId(Long.parseLong(word))
                                .build(),
                        ErrorCode.LEASE_NOT_FOUND);
            }
        }
    }
}
