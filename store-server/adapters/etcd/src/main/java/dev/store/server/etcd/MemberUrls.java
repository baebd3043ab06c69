package dev.store.server.etcd;

import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.kernel.auth.TlsIndicator;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.TlsMode;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of members as URLs, for the client of one call.
 *
 * <p>Clients dial the URLs in the member list, so client URLs have the scheme that the caller itself uses. This keeps both kinds of
 * clients working while a cluster serves TLS beside plain text.
 *
 * <p>A new member needs a name and two addresses, but etcd's request has only peer URLs. The name and the client address are therefore
 * parts of the URL: {@code http://name@host:raft-port?client=host:client-port}.
 */
final class MemberUrls {
    private static final String EXPECTED = "(expected: one URL http://NAME@HOST:RAFT-PORT?client=HOST:CLIENT-PORT)";
    private static final Context.Key<Boolean> CALLER_USES_TLS = Context.keyWithDefault("caller-uses-tls", false);

    private final TlsMode mode;
    private final boolean callerUsesTls;

    private MemberUrls(TlsMode mode, boolean callerUsesTls) {
        this.mode = mode;
        this.callerUsesTls = callerUsesTls;
    }

    /** The URLs for the call that this thread is starting. Its service must be behind {@link #interceptor}. */
    static MemberUrls forCurrentCall(TlsMode mode) {
        return new MemberUrls(mode, CALLER_USES_TLS.get());
    }

    static ServerInterceptor interceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Context context = Context.current().withValue(CALLER_USES_TLS, TlsIndicator.isUsedBy(call, headers));
                return Contexts.interceptCall(context, call, headers, next);
            }
        };
    }

    String client(String endpoint) {
        return (callerUsesTls || !mode.takesPlain() ? "https://" : "http://") + endpoint;
    }

    String peer(String endpoint) {
        return (mode.dials() ? "https://" : "http://") + endpoint;
    }

    /** Whether the list consists of exactly the URL of this Raft endpoint. */
    boolean isExactly(List<String> urls, String endpoint) {
        return urls.equals(List.of("http://" + endpoint))
                || (allowsHttps() && urls.equals(List.of("https://" + endpoint)));
    }

    /** The setting {@code tls.mode} decides how members connect, so a URL must not promise TLS where there is none. */
    private boolean allowsHttps() {
        return mode != TlsMode.OFF;
    }

    /** Parses the peer URL of a member that is to be added. */
    AddLearnerChange parse(List<String> urls) {
        if (urls.size() != 1) {
            throw invalid(String.join(",", urls));
        }
        String text = urls.get(0);
        try {
            URI url = new URI(text);
            String name = url.getUserInfo();
            String query = url.getQuery();
            boolean known = "http".equals(url.getScheme()) || (allowsHttps() && "https".equals(url.getScheme()));
            if (!known || name == null || query == null || !query.startsWith("client=")) {
                throw invalid(text);
            }
            return AddLearnerChange.newBuilder()
                    .setName(Requests.name("name", name))
                    .setRaftEndpoint(endpoint(text, url.getHost() + ":" + url.getPort()))
                    .setClientEndpoint(endpoint(text, query.substring("client=".length())))
                    .build();
        } catch (URISyntaxException | NumberFormatException e) {
            throw invalid(text);
        }
    }

    private static String endpoint(String url, @Nullable String text) {
        try {
            Endpoint endpoint = Endpoint.parse(String.valueOf(text));
            if (endpoint.port() == 0 || endpoint.isWildcard()) {
                throw invalid(url);
            }
            return endpoint.toString();
        } catch (IllegalArgumentException e) {
            throw invalid(url);
        }
    }

    private static StatusRuntimeException invalid(String text) {
        String shown = text.length() > 200 ? text.substring(0, 200) + "…" : text;
        return EtcdErrors.invalid("given member URLs are invalid: \"" + shown + "\" " + EXPECTED);
    }
}
