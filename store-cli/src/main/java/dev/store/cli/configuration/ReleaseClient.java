package dev.store.cli.configuration;

import com.google.common.collect.Lists;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigDecideReleaseRequest;
import dev.store.api.v1.ConfigGetReleaseRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListReleasesRequest;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseChange;
import dev.store.api.v1.ConfigReleaseResponse;
import dev.store.cli.command.OperationIds;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Reads and decides the staged releases of one namespace. */
record ReleaseClient(ConfigNamespace target) {
    /** Newest first. */
    List<ConfigRelease> list() {
        return target.client()
                .unary(
                        ConfigGrpc.getListReleasesMethod(),
                        ConfigListReleasesRequest.newBuilder()
                                .setNamespace(target.name())
                                .build())
                .getReleasesList();
    }

    /** Expands an id that may be given by its last digits. */
    long id(String given) {
        return ShortNumbers.expand(
                "release", given, before -> before == 0 ? Lists.transform(list(), ConfigRelease::getId) : List.of());
    }

    ConfigRelease get(long id) {
        return read(ConfigGetReleaseRequest.newBuilder().setId(id)).getRelease();
    }

    List<ConfigReleaseChange> changes(ConfigRelease release) {
        return IntStream.range(0, release.getAppliedSteps())
                .mapToObj(step -> read(ConfigGetReleaseRequest.newBuilder()
                        .setId(release.getId())
                        .setStep(step)))
                .flatMap(response -> response.getChangesList().stream())
                .toList();
    }

    private ConfigReleaseResponse read(ConfigGetReleaseRequest.Builder request) {
        return target.client()
                .unary(
                        ConfigGrpc.getGetReleaseMethod(),
                        request.setNamespace(target.name()).build());
    }

    void abort(long id, String reason) {
        decide(ConfigDecideReleaseRequest.newBuilder().setId(id).setAbort(reason));
    }

    void pass(long id, int stage) {
        decide(ConfigDecideReleaseRequest.newBuilder().setId(id).setPassStage(stage));
    }

    private void decide(ConfigDecideReleaseRequest.Builder request) {
        target.client()
                .unary(
                        ConfigGrpc.getDecideReleaseMethod(),
                        request.setNamespace(target.name())
                                .setOperation(OperationIds.next())
                                .build());
    }

    /**
     * Applies the steps of a release, from the one that it awaits, and returns its id.
     *
     * @param id that of a release which has already got some of the steps; 0 to start one
     * @param responses receives the response to each step
     */
    long apply(long id, List<ConfigApplyRequest> steps, Consumer<ConfigApplyResponse> responses) {
        long release = id;
        for (int step = id == 0 ? 0 : get(id).getAppliedSteps(); step < steps.size(); step++) {
            ConfigApplyRequest.Builder request = steps.get(step).toBuilder().setOperation(OperationIds.next());
            request.getReleaseBuilder().setRelease(release).setStep(step).setSteps(steps.size());
            ConfigApplyResponse response = send(request.build());
            responses.accept(response);
            release = response.getRelease();
        }
        return release;
    }

    /** A release whose step is refused would block its entries until the leader gives up on it. */
    private ConfigApplyResponse send(ConfigApplyRequest step) {
        try {
            return target.client().unary(ConfigGrpc.getApplyMethod(), step);
        } catch (StoreException e) {
            long id = step.getRelease().getRelease();
            boolean refused = e.code().outcome() == ErrorCode.Outcome.DEFINITE
                    && !e.code().retryable();
            if (id != 0
                    && refused
                    && get(id).getAppliedSteps() == step.getRelease().getStep()) {
                abort(id, "step " + (step.getRelease().getStep() + 1) + " was refused with " + e.code());
            }
            throw e;
        }
    }
}
