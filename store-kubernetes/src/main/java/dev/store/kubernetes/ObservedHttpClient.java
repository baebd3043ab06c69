package dev.store.kubernetes;

import com.google.common.reflect.Reflection;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's HTTP client, which also records when each WebSocket last received a frame. Each Kubernetes watch is a
 * WebSocket on its own connection. fabric8 pings it, but neither checks for the pong nor lets a caller see it.
 */
final class ObservedHttpClient extends HttpClient {
    private final HttpClient client;
    private final Map<WebSocket, Long> heardAtNanos;

    private ObservedHttpClient(HttpClient client, Map<WebSocket, Long> heardAtNanos) {
        this.client = client;
        this.heardAtNanos = heardAtNanos;
    }

    /** A builder of clients that keep their open WebSockets in the given map. */
    static HttpClient.Builder builder(Map<WebSocket, Long> heardAtNanos) {
        HttpClient.Builder builder = HttpClient.newBuilder();
        return Reflection.newProxy(HttpClient.Builder.class, (proxy, method, arguments) -> {
            Object result = forward(builder, method, arguments);
            if (result instanceof HttpClient built) {
                return new ObservedHttpClient(built, heardAtNanos);
            }
            return result instanceof HttpClient.Builder ? proxy : result;
        });
    }

    @Override
    public WebSocket.Builder newWebSocketBuilder() {
        WebSocket.Builder builder = client.newWebSocketBuilder();
        return Reflection.newProxy(WebSocket.Builder.class, (proxy, method, arguments) -> {
            if (method.getName().equals("buildAsync")) {
                arguments[1] = observed((WebSocket.Listener) arguments[1]);
            }
            Object result = forward(builder, method, arguments);
            return result instanceof WebSocket.Builder ? proxy : result;
        });
    }

    private WebSocket.Listener observed(WebSocket.Listener listener) {
        return Reflection.newProxy(WebSocket.Listener.class, (proxy, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof WebSocket socket) {
                switch (method.getName()) {
                    case "onClose", "onError" -> heardAtNanos.remove(socket);
                    default -> heardAtNanos.put(socket, System.nanoTime());
                }
            }
            return forward(listener, method, arguments);
        });
    }

    private static @Nullable Object forward(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    @Override
    public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body)
            throws IOException, InterruptedException {
        return client.send(request, body);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, HttpResponse.BodyHandler<T> body) {
        return client.sendAsync(request, body);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, HttpResponse.BodyHandler<T> body, HttpResponse.PushPromiseHandler<T> pushes) {
        return client.sendAsync(request, body, pushes);
    }

    @Override
    public Optional<CookieHandler> cookieHandler() {
        return client.cookieHandler();
    }

    @Override
    public Optional<Duration> connectTimeout() {
        return client.connectTimeout();
    }

    @Override
    public Redirect followRedirects() {
        return client.followRedirects();
    }

    @Override
    public Optional<ProxySelector> proxy() {
        return client.proxy();
    }

    @Override
    public SSLContext sslContext() {
        return client.sslContext();
    }

    @Override
    public SSLParameters sslParameters() {
        return client.sslParameters();
    }

    @Override
    public Optional<Authenticator> authenticator() {
        return client.authenticator();
    }

    @Override
    public Version version() {
        return client.version();
    }

    @Override
    public Optional<Executor> executor() {
        return client.executor();
    }
}
