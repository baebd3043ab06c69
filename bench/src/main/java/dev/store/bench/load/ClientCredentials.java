package dev.store.bench.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings and credentials of the load generator.
 *
 * @param caBundle the CA bundle that verifies the members, or null for plaintext
 * @param certificate the client's certificate chain, or null
 * @param key the private key of that certificate
 * @param token the bearer token sent with each request, or null
 */
public record ClientCredentials(
        @Nullable File caBundle,
        @Nullable File certificate,
        @Nullable File key,
        @Nullable String token) {
    /** Plaintext and anonymous. */
    public static final ClientCredentials NONE = new ClientCredentials(null, null, null, null);

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Resolves the value of {@code --token}, in which {@code @FILE} stands for the content of a file. */
    public static @Nullable String token(@Nullable String typed) {
        if (typed == null || !typed.startsWith("@")) {
            return typed;
        }
        try {
            return Files.readString(Path.of(typed.substring(1))).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("--token: " + typed + " cannot be read", e);
        }
    }

    /** Configures a channel with these settings. */
    public void apply(NettyChannelBuilder channel) {
        if (caBundle == null) {
            channel.usePlaintext();
        } else {
            try {
                SslContextBuilder tls = GrpcSslContexts.forClient().trustManager(caBundle);
                channel.sslContext((certificate == null ? tls : tls.keyManager(certificate, key)).build());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot set up TLS with the CA bundle " + caBundle, e);
            }
        }
        if (token != null) {
            channel.intercept(new Bearer("Bearer " + token));
        }
    }

    private record Bearer(String text) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> responses, Metadata headers) {
                    headers.put(AUTHORIZATION, text);
                    super.start(responses, headers);
                }
            };
        }
    }
}
