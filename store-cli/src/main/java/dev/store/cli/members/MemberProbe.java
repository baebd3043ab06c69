package dev.store.cli.members;

import dev.store.api.error.StoreException;
import dev.store.api.v1.DiagnoseRequest;
import dev.store.api.v1.DiagnoseResponse;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.error.ExitCode;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one member to {@code store doctor}.
 *
 * @param name the member's name, or its endpoint if the name is unknown
 * @param status empty unless the member has {@link #responded}
 * @param details empty if there is an error
 * @param sentMs this machine's time before the request for the details
 * @param receivedMs this machine's time after the response
 */
record MemberProbe(
        String name,
        StatusResponse status,
        DiagnoseResponse details,
        @Nullable StoreException error,
        long sentMs,
        long receivedMs) {

    static MemberProbe query(String name, BlockingClient client, DiagnoseRequest request) {
        StatusResponse status = StatusResponse.getDefaultInstance();
        try {
            status = client.unary(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            // The first request loads classes and dumps threads, which takes too long to compare clocks.
            DiagnoseResponse slow = client.unary(MaintenanceGrpc.getDiagnoseMethod(), request);
            long sentMs = System.currentTimeMillis();
            DiagnoseResponse details =
                    client.unary(MaintenanceGrpc.getDiagnoseMethod(), DiagnoseRequest.getDefaultInstance());
            long receivedMs = System.currentTimeMillis();
            // The first status may have started the check of stored data, and lack its results.
            status = client.unary(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            return new MemberProbe(
                    status.getName(),
                    status,
                    details.toBuilder().mergeFrom(requestedParts(slow)).build(),
                    null,
                    sentMs,
                    receivedMs);
        } catch (StoreException e) {
            return new MemberProbe(
                    status.getName().isEmpty() ? name : status.getName(),
                    status,
                    DiagnoseResponse.getDefaultInstance(),
                    e,
                    0,
                    0);
        }
    }

    private static DiagnoseResponse requestedParts(DiagnoseResponse response) {
        DiagnoseResponse.Builder parts = DiagnoseResponse.newBuilder().addAllThreads(response.getThreadsList());
        return (response.hasReferences() ? parts.setReferences(response.getReferences()) : parts).build();
    }

    MemberProbe named(String memberName) {
        return new MemberProbe(memberName, status, details, error, sentMs, receivedMs);
    }

    boolean responded() {
        return !status.getName().isEmpty();
    }

    boolean isVoter() {
        return status.getRole() != MemberRole.MEMBER_ROLE_LEARNER;
    }

    String setting(String key) {
        return details.getSettingsOrDefault(key, "");
    }

    String errorText() {
        return error == null ? "" : String.valueOf(error.getMessage()).replace("no member can be reached: ", "");
    }

    /** Reports why a check cannot be made on this member. */
    void reportUnchecked(DoctorReport report, DoctorCheck check) {
        if (error == null) {
            report.unchecked(check, "an embedded node reports no settings", "Use `store server` in production.", name);
        } else if (ExitCode.of(error.code()) == ExitCode.DENIED) {
            report.unchecked(check, "permission denied", "Use a role with `read` on the cluster.", name);

        } else {
            report.unchecked(
                    check,
                    "no response (" + error.code() + ")",
                    "Run this again when the member responds, or raise --timeout.",
                    name);
        }
    }
}
