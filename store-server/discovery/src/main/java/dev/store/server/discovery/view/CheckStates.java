package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckOrBuilder;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HttpHeader;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.raft.v1.CheckRecord;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.request.InstanceRequests;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Static functions that look up check states, and truncate or redact them. */
public final class CheckStates {
    private CheckStates() {}

    /** The current state of a check. Fails with {@code CHECK_NOT_FOUND} if the instance has no such check. */
    public static CheckState find(LiveInstance live, String name) {
        for (CheckState state : live.checks()) {
            if (state.getName().equals(name) && !name.equals(InstanceKey.HEARTBEAT)) {
                return state;
            }
        }
        throw notFound(live, name);
    }

    /** The definition of a check whose status its owner reports. */
    public static Check reported(LiveInstance live, String name) {
        for (Check check : live.instance().getChecksList()) {
            if (check.getName().equals(name) && check.hasReported()) {
                return check;
            }
        }
        throw notFound(live, name);
    }

    /** The TTL of a check; 0 if it has none or the instance has no such check. */
    public static long ttlMs(Instance instance, String name) {
        for (Check check : instance.getChecksList()) {
            if (check.getName().equals(name)) {
                return check.getReported().getTtlMs();
            }
        }
        return 0;
    }

    /** The worst status among checks; passing if there are none. */
    static HealthStatus worst(List<CheckState> states) {
        HealthStatus status = HealthStatus.HEALTH_STATUS_PASSING;
        for (CheckState state : states) {
            status = state.getStatusValue() > status.getNumber() ? state.getStatus() : status;
        }
        return status;
    }

    /** The record of a check's next result; {@code known} is null for a new check. */
    public static CheckRecord next(@Nullable CheckState known, HealthStatus status, String output) {
        boolean same = known != null && known.getModRevision() > 0 && known.getStatus() == status;
        return CheckRecord.newBuilder()
                .setStatus(status)
                .setOutput(truncate(output))
                .setSinceMs(known != null && same ? known.getSinceMs() : 0)
                .setNeverWell(status == HealthStatus.HEALTH_STATUS_CRITICAL && (known == null || known.getNeverWell()))
                .build();
    }

    /** The state without the header values and bodies of its HTTP checks, which may be credentials. */
    static InstanceState withoutSecrets(InstanceState state) {
        if (state.getInstance().getChecksList().stream().noneMatch(CheckStates::hasSecrets)) {
            return state;
        }
        InstanceState.Builder shown = state.toBuilder();
        for (Check.Builder check : shown.getInstanceBuilder().getChecksBuilderList()) {
            if (hasSecrets(check)) {
                check.getHttpBuilder().clearBody().getHeadersBuilderList().forEach(HttpHeader.Builder::clearValue);
            }
        }
        return shown.build();
    }

    private static boolean hasSecrets(CheckOrBuilder check) {
        return check.getHttp().getHeadersCount() > 0
                || !check.getHttp().getBody().isEmpty();
    }

    private static StoreException notFound(LiveInstance live, String name) {
        return new StoreException(
                ErrorCode.CHECK_NOT_FOUND,
                "check: " + InstanceRequests.quote(name) + " (expected: a reported check of instance " + live.key()
                        + ")");
    }

    /** Truncates an output to 4 KiB, at a character boundary. */
    public static String truncate(String output) {
        ByteString bytes = ByteString.copyFromUtf8(output);
        if (bytes.size() <= Limits.CHECK_OUTPUT_BYTES) {
            return output;
        }
        int end = Limits.CHECK_OUTPUT_BYTES;
        while ((bytes.byteAt(end) & 0xc0) == 0x80) {
            end--;
        }
        return bytes.substring(0, end).toStringUtf8();
    }
}
