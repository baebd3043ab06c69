package dev.store.server.nacos;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import dev.store.api.v1.ConfigEntry;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.kernel.http.LargeHttpResponses;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Translates the HTTP requests of configuration. */
final class HttpConfig {
    private static final int NOT_FOUND = 20_004;
    private static final ByteString TRUE = Json.bytes(true);

    /** Each of these selects an operation of the console on the same path. */
    private static final List<String> CONSOLE_PARAMETERS = List.of("export", "exportV2", "import", "clone", "delType");

    private final Shared shared;
    private final ConfigSearch search;

    HttpConfig(Shared shared) {
        this.shared = shared;
        this.search = new ConfigSearch(shared);
    }

    private EntryId id(HttpCall call) {
        for (String name : CONSOLE_PARAMETERS) {
            if (call.params().has(name)) {
                throw Errors.unsupported("the parameter " + name);
            }
        }
        return EntryId.of(shared.backend().settings(), call.params());
    }

    CompletableFuture<HttpResponse> get(HttpCall call) {
        if (call.params().has("search")) {
            // A migration must notice if its source is its own target.
            String cluster = Long.toUnsignedString(
                    shared.backend().context().headers().at(0).getClusterId());
            call.context().addAdditionalResponseHeader("X-Store-Cluster-Id", cluster);
            return LargeHttpResponses.withPermit(call.context(), () -> search.page(call, call.params()))
                    .thenApply(page -> call.result(Json.bytes(page)));
        }
        EntryId id = id(call);
        if (call.params().flag("beta", false)) {
            return getBeta(call, id);
        } else if (call.params().has("show")) {
            return details(call, id);
        }
        return LargeHttpResponses.gather(
                call.context(),
                () -> shared.reads()
                        .query(call, id, call.client(), call.params().text("tag"), false)
                        .thenApply(found -> found.map(one -> content(call, one))
                                .orElseGet(() -> HttpCall.failure(
                                        call.version(),
                                        call.version() == 3 ? 200 : 404,
                                        NOT_FOUND,
                                        "the entry does not exist"))));
    }

    private static HttpResponse content(HttpCall call, ConfigReads.Found found) {
        ConfigEntry entry = found.loaded().entry();
        LargeHttpResponses.need(call.context(), entry.getContent().size());
        if (call.version() > 1) {
            return call.result(call.version() == 2 ? found.loaded().json() : found.writeTo(Payloads.success()));
        }
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK)
                .contentType(MediaType.PLAIN_TEXT_UTF_8)
                .add("Config-Type", EntryFields.type(entry))
                .add("Content-MD5", found.loaded().md5())
                .add("Cache-Control", "no-cache,no-store");
        if (found.beta()) {
            headers.add("isBeta", "true");
        }
        String dataKey = EntryFields.encryptedDataKey(entry);
        if (!dataKey.isEmpty()) {
            headers.add("Encrypted-Data-Key", dataKey);
        }
        return call.send(headers.build(), entry.getContent());
    }

    /** The newest version with its metadata, whatever a canary release selects. The body is empty if there is none. */
    private CompletableFuture<HttpResponse> details(HttpCall call, EntryId id) {
        if (!call.params().text("show").equals("all")) {
            throw Fields.invalid("show", call.params().text("show"), "all");
        }
        return call.require(id.toRead())
                .thenCompose(_ -> shared.backend().fresh())
                .thenCompose(_ -> {
                    EntryVersion newest = shared.reads().state(id).newest();
                    return newest == null || newest.deleted()
                            ? CompletableFuture.completedFuture(call.json(ByteString.EMPTY))
                            : shared.reads()
                                    .load(call, id.name(), newest.entry(), newest.cached())
                                    .thenApply(loaded -> call.json(Json.bytes(ConfigSearch.item(id.tenant(), loaded))));
                });
    }

    private CompletableFuture<HttpResponse> getBeta(HttpCall call, EntryId id) {
        return call.require(id.toRead())
                .thenCompose(_ -> shared.backend().fresh())
                .thenCompose(_ -> {
                    EntryState state = shared.reads().state(id);
                    EntryVersion beta = state.canary();
                    if (beta == null || !ConfigWrites.isBeta(state)) {
                        return CompletableFuture.completedFuture(betaResult(call, ByteString.copyFromUtf8("null")));
                    }
                    String addresses = state.canaryRelease().orElseThrow().getRule().getCidrsList().stream()
                            .map(range -> range.replaceFirst(range.contains(":") ? "/128$" : "/32$", ""))
                            .collect(Collectors.joining(","));
                    return shared.reads()
                            .load(call, id.name(), beta.entry(), beta.cached())
                            .thenApply(loaded -> betaResult(
                                    call,
                                    Json.bytes(ConfigSearch.item(id.tenant(), loaded)
                                            .put("betaIps", addresses))));
                });
    }

    private static HttpResponse betaResult(HttpCall call, ByteString data) {
        return call.json(Json.with(Json.object().put("code", 200).put("message", "ok"), "data", data));
    }

    CompletableFuture<HttpResponse> publish(HttpCall call) {
        Fields params = call.params();
        for (String header : List.of("betaIps", "casMd5")) {
            if (!call.header(header).isEmpty()) {
                params.node().put(header, call.header(header));
            }
        }
        return shared.writes()
                .publish(call, id(call), params.text("content"), params.text("casMd5"), params)
                .thenApply(_ -> call.result(TRUE));
    }

    CompletableFuture<HttpResponse> remove(HttpCall call) {
        return call.params().flag("beta", false)
                ? shared.writes().stopBeta(call, id(call)).thenApply(_ -> betaResult(call, TRUE))
                : shared.writes()
                        .remove(call, id(call), call.params().text("tag"))
                        .thenApply(_ -> call.result(TRUE));
    }
}
