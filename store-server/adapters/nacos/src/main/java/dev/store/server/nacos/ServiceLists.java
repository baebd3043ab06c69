package dev.store.server.nacos;

import com.google.common.base.Splitter;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.kernel.records.ChangeFanOut;
import dev.store.server.kernel.records.SubscriberIndex;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** The lists of instances and of services that clients read. A list is encoded once for each change, off the event loops. Thread-safe. */
final class ServiceLists implements ServiceDirectory.ChangeListener {
    /** How often a client without pushes asks again. */
    private static final int POLL_MILLIS = 3_000;

    private static final int CLUSTERS_CHARACTERS = 1_024;
    static final Encoded EMPTY = Encoded.of(ByteString.copyFromUtf8("[]"));
    private static final Pattern LONG_FORM = Pattern.compile(".*-[0-9a-f]{32}");

    private final Backend backend;
    private final ServiceDirectory services;
    private final Executor executor;
    private final ChangeFanOut<ServiceId.Key, Subscriber> subscribers;
    private final PushPacer pacer;
    private final Cache<Selection, Cached> cache = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(
                    Math.max(2L * Limits.RESOLVE_BYTES, Runtime.getRuntime().maxMemory() / 32))
            .<Selection, Cached>weigher((_, cached) -> cached.bytes())
            .expireAfterAccess(Duration.ofMinutes(1))
            .build();

    /**
     * The instances that a request asks for.
     *
     * @param clusters separated by commas; empty for all
     */
    record Selection(ServiceId service, String clusters, boolean healthyOnly) {
        Selection {
            if (clusters.length() > CLUSTERS_CHARACTERS) {
                throw Fields.invalid("clusters", clusters, "at most " + CLUSTERS_CHARACTERS + " characters");
            }
        }

        /** @param name with the group in HTTP, and without it in gRPC */
        ByteString serviceInfo(String name, Encoded hosts, long lastRefTime) {
            ObjectNode info = Json.object()
                    .put("name", name)
                    .put("groupName", service.group())
                    .put("clusters", clusters)
                    .put("cacheMillis", POLL_MILLIS)
                    .put("lastRefTime", lastRefTime)
                    .put("checksum", "")
                    .put("allIPs", false)
                    .put("reachProtectionThreshold", false)
                    .put("valid", true);
            return Json.with(info, "hosts", hosts.json());
        }
    }

    /** An encoded list of hosts. Its hash tells whether a subscriber already has it. */
    record Encoded(ByteString json, long hash) {
        static Encoded of(ByteString json) {
            var hasher = Hashing.murmur3_128().newHasher();
            json.asReadOnlyByteBufferList().forEach(hasher::putBytes);
            return new Encoded(json, hasher.hash().asLong());
        }
    }

    /** A subscription to a list. */
    interface Subscriber {
        Selection selection();

        /** The list may have changed. Any thread may call this method. */
        void wake();
    }

    private record Cached(WeakReference<ResolvedService> source, CompletableFuture<Encoded> hosts) {
        int bytes() {
            return 2_000 + size(hosts);
        }
    }

    /** The size of a list; 0 until it is encoded. */
    private static int size(CompletableFuture<Encoded> hosts) {
        return hosts.state() == Future.State.SUCCESS ? hosts.resultNow().json().size() : 0;
    }

    /** A page of the names in a group, and the number of all of them. */
    record Names(int count, List<String> page) {}

    ServiceLists(Backend backend, ServiceDirectory services) {
        this.backend = backend;
        this.services = services;
        this.executor = backend.context().threads().watches();
        this.subscribers = new ChangeFanOut<>(executor, this::dispatch, this::wakeAll);
        this.pacer = new PushPacer(
                millis -> CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor),
                subscribers::changed);
        services.addListener(this);
    }

    SubscriberIndex<ServiceId.Key, Subscriber> subscribers() {
        return subscribers;
    }

    /**
     * Reads a list for a client that may read it. The view may lag, but a client replaces its instances with the result. So the member
     * confirms with a majority that there are none.
     */
    CompletableFuture<Encoded> read(Selection selection) {
        return backend.caughtUp()
                .thenCompose(_ -> hosts(selection))
                .thenCompose(hosts -> hosts.equals(EMPTY)
                        ? backend.fresh().thenCompose(_ -> hosts(selection))
                        : CompletableFuture.completedFuture(hosts));
    }

    /** The list in this member's view. */
    CompletableFuture<Encoded> hosts(Selection selection) {
        return hosts(selection, executor);
    }

    @SuppressWarnings("ReferenceEquality") // The directory returns the same object until the service changes.
    private CompletableFuture<Encoded> hosts(Selection selection, Executor encoder) {
        ServiceId.Key key = selection.service().key();
        ResolvedService service = services.service(key.namespace(), key.service());
        if (service == null) {
            return CompletableFuture.completedFuture(EMPTY);
        }
        Cached known = cache.getIfPresent(selection);
        if (known != null && known.source().get() == service) {
            return known.hosts();
        }
        Cached made = new Cached(new WeakReference<>(service), new CompletableFuture<>());
        cache.put(selection, made);
        Set<String> clusters = Set.copyOf(Splitter.on(',').omitEmptyStrings().splitToList(selection.clusters()));
        // The replacement weighs the entry again.
        var _ = made.hosts().thenRun(() -> cache.asMap().replace(selection, made, made));
        return made.hosts()
                .completeAsync(
                        () -> Encoded.of(Hosts.list(
                                service.ofDefaultVersion(),
                                selection.service().groupedName(),
                                clusters,
                                selection.healthyOnly())),
                        encoder);
    }

    /** Lists the services of a group that have instances, without those that the client may not read. */
    CompletableFuture<Names> names(Sender sender, Fields request) {
        String type = request.object("selector").text("type");
        if (!type.isEmpty() && !type.equals("none")) {
            throw Errors.unsupported("selector");
        }
        String namespace = backend.settings().namespace(ServiceId.namespaceId(request));
        String prefix = ServiceId.group(request) + NacosNames.GROUP_SEPARATOR;
        int size = request.number("pageSize", 20, 0, Integer.MAX_VALUE);
        long skipped = Math.max(0, request.number("pageNo", 1, 0, Integer.MAX_VALUE) - 1L) * size;
        return sender.authorize((permissions, _) -> permissions.requireSome(AccessKind.ACCESS_KIND_SERVICES, namespace))
                .thenCompose(caller -> backend.fresh()
                        .thenApplyAsync(
                                _ -> {
                                    ReadFilter filter = backend.authorizer().filter(caller, "ServiceList");
                                    List<String> names = services.populated(namespace).stream()
                                            .filter(name -> filter.allows(RequiredPermission.read(
                                                    AccessKind.ACCESS_KIND_SERVICES, namespace, NameRange.of(name))))
                                            .map(name -> groupedName(namespace, name))
                                            .filter(name -> name.startsWith(prefix))
                                            .map(name -> name.substring(prefix.length()))
                                            .sorted()
                                            .toList();

                                    return new Names(
                                            names.size(),
                                            names.stream()
                                                    .skip(skipped)
                                                    .limit(size)
                                                    .toList());
                                },
                                executor));
    }

    private String groupedName(String namespace, String name) {
        ResolvedService service = LONG_FORM.matcher(name).matches() ? services.service(namespace, name) : null;
        String original = service == null || service.instances().isEmpty()
                ? ""
                : service.instances().getFirst().getInstance().getAdapterFieldsOrDefault(InstanceForm.SERVICE, "");
        String[] parts = original.split(NacosNames.GROUP_SEPARATOR, 2);
        return parts.length == 2 && NacosNames.service(parts[0], parts[1]).equals(name)
                ? original
                : NacosNames.groupedName(name);
    }

    @Override
    public void changed(String namespace, Set<String> names) {
        names.forEach(name -> subscribers.changed(new ServiceId.Key(namespace, name)));
    }

    @Override
    public void replaced() {
        subscribers.allChanged();
    }

    /** Encodes here, so that the event loops find the list ready. */
    private void dispatch(ServiceId.Key key) {
        if (pacer.defers(key)) {
            return;
        }
        Map<Selection, CompletableFuture<Encoded>> lists = new HashMap<>();
        long bytes = 0;
        for (Subscriber subscriber : subscribers.subscribers(key)) {
            CompletableFuture<Encoded> hosts =
                    lists.computeIfAbsent(subscriber.selection(), selection -> hosts(selection, Runnable::run));
            bytes += size(hosts);
            subscriber.wake();
        }
        pacer.pushed(key, bytes);
    }

    private void wakeAll() {
        subscribers.forEach(Subscriber::wake);
    }
}
