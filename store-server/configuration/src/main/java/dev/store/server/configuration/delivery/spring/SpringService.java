package dev.store.server.configuration.delivery.spring;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.ConfigInstance;
import dev.store.raft.HeapScale;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.NonStreamingService;
import dev.store.server.kernel.http.Utf8Targets;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Serves the Spring Cloud Config Server's HTTP API below {@code /spring/}. */
final class SpringService implements NonStreamingService {
    static final String PATH = "/spring/";

    /** The header in which the Spring Cloud Config client sends a token. */
    private static final String TOKEN = "x-config-token";

    private static final List<MediaType> OFFERED =
            List.of(MediaType.JSON, SpringResponses.V2, MediaType.PLAIN_TEXT_UTF_8, MediaType.OCTET_STREAM);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Delays Armeria's own timeout, which has no reason in its response and releases the permit of running work. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final EntryReader.Dependencies entries;
    private final CloudPlatform platform;

    SpringService(EntryReader.Dependencies entries, CloudPlatform platform) {
        this.entries = entries;
        this.platform = platform;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
            return HttpErrors.notAllowed(HttpMethod.GET);
        }
        if (!Utf8Targets.isValid(context)) {
            return HttpErrors.response(Status.Code.INVALID_ARGUMENT, Utf8Targets.ERROR);
        }
        CompletableFuture<HttpResponse> response;
        try {
            response = respond(context, request);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return HttpResponse.of(response.exceptionally(SpringErrors::response));
    }

    private CompletableFuture<HttpResponse> respond(ServiceRequestContext context, HttpRequest http) {
        ConfigRequest request = ConfigRequest.parse(
                context.decodedPath().substring(PATH.length()),
                context.queryParams().contains("useDefaultLabel"));
        RequestHeaders headers = http.headers();
        String token = headers.get(TOKEN, "");
        if (!token.isEmpty() && !headers.contains(HttpHeaderNames.AUTHORIZATION)) {
            context.updateRequest(
                    http.withHeaders(headers.toBuilder().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token)));
        }
        return EntryReader.open(entries, context, headers.get("x-store-namespace", ""), instance(headers))
                .thenCompose(reader -> respond(context, request, reader));
    }

    private CompletableFuture<HttpResponse> respond(
            ServiceRequestContext context, ConfigRequest request, EntryReader reader) {
        boolean resolve = request.form() == ConfigRequest.ResponseFormat.SOURCES || resolvePlaceholders(context);
        MediaType accepted = accepted(context.request().headers());
        LongConsumer admission = admission(context);
        Supplier<SpringEntrySnapshot> snapshots = () -> new SpringEntrySnapshot(
                reader,
                bytes -> LargeHttpResponses.need(context, bytes),
                new ResponseBudget(ResponseBudget.availableBytes(), admission),
                context.blockingTaskExecutor());
        return groups(reader, request)
                .thenCompose(groups -> LargeHttpResponses.gather(
                        context,
                        () -> new FileNameSplit(reader, snapshots, groups, platform)
                                .choose(request)
                                .thenApply(meant -> new SpringResponses(meant, groups, platform, accepted, resolve))
                                .thenCompose(responses -> snapshots.get().compute(responses::compute))))
                .thenCompose(response -> requireGroups(reader, response.emptyGroups())
                        .thenApply(done -> LargeHttpResponses.send(
                                context,
                                ResponseHeaders.builder(HttpStatus.OK)
                                        .contentType(response.type())
                                        // The response may hold secrets.
                                        .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                                        .build(),
                                response.body())));
    }

    /** Returns the listener of a budget. It stops a request that has timed out, and gets the permit for a large one. */
    private static LongConsumer admission(ServiceRequestContext context) {
        long start = System.nanoTime();
        context.setRequestTimeout(TimeoutMode.EXTEND, GRACE);
        return heapBytes -> {
            if (System.nanoTime() - start > TIMEOUT.toNanos() || context.log().isComplete()) {
                throw new StoreException(
                        ErrorCode.OVERLOADED,
                        "the response was not built within " + TIMEOUT.toSeconds()
                                + " s; retry, or use fewer properties");
            }
            // A response is large from 1 MiB of a default heap.
            LargeHttpResponses.need(context, heapBytes * HeapScale.divisor() / 16);
        };
    }

    private static CompletableFuture<List<String>> groups(EntryReader reader, ConfigRequest request) {
        List<CompletableFuture<String>> groups =
                request.labels().stream().map(reader::group).toList();
        return CompletableFuture.allOf(groups.toArray(CompletableFuture[]::new))
                .thenApply(done -> groups.stream().map(CompletableFuture::join).toList());
    }

    /** An unknown label is 404, so that a client with several labels tries the next one. */
    private static CompletableFuture<Void> requireGroups(EntryReader reader, List<String> groups) {
        return CompletableFuture.allOf(groups.stream()
                .filter(group -> !group.equals(SpringNames.DEFAULT_GROUP))
                .map(group -> reader.mayExist(group).thenAccept(exists -> {
                    if (!exists) {
                        throw SpringErrors.notFound("label: " + group + " (expected: a group with configuration)");
                    }
                }))
                .toArray(CompletableFuture[]::new));
    }

    private static boolean resolvePlaceholders(ServiceRequestContext context) {
        String value = context.queryParams().get("resolvePlaceholders", "");
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "", "true", "on", "yes", "1" -> true;
            case "false", "off", "no", "0" -> false;
            default ->
                throw SpringErrors.badRequest(
                        "resolvePlaceholders: " + PrintableText.of(value) + " (expected: true or false)");
        };
    }

    private static MediaType accepted(RequestHeaders headers) {
        // Armeria sorts the header's types by their quality.
        for (MediaType type : headers.accept()) {
            for (MediaType offered : OFFERED) {
                if (offered.belongsTo(type.withoutParameters())) {
                    return offered;
                }
            }
        }
        return MediaType.JSON;
    }

    /** Returns the caller's identity for canary releases. */
    private static ConfigInstance instance(RequestHeaders headers) {
        ConfigInstance.Builder instance = ConfigInstance.newBuilder().setId(headers.get("x-store-instance", ""));
        for (String label : headers.get("x-store-labels", "").split(",", -1)) {
            int equals = label.indexOf('=');
            if (equals > 0) {
                instance.putLabels(
                        label.substring(0, equals).strip(),
                        label.substring(equals + 1).strip());
            } else if (!label.isBlank()) {
                throw SpringErrors.badRequest(
                        "x-store-labels: " + PrintableText.of(label) + " (expected: NAME=VALUE,…)");
            }
        }
        return instance.build();
    }
}
