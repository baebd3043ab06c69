package dev.store.cli.migration;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import dev.store.api.tls.TlsFiles;
import io.grpc.okhttp.internal.OkHostnameVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Sends HTTP requests to a {@link Server}, without proxies and redirects. */
final class HttpCalls {
    private static final int SMALL_RESPONSE_BYTES = 64 * 1024;

    /** Only requests with the same factory share a connection. */
    private @Nullable SSLSocketFactory sockets;

    private @Nullable TlsFiles socketFiles;

    /** Completes a request, and reads the response while its connection is open. */
    interface ResponseReader<T> {
        T read(HttpURLConnection response) throws IOException;
    }

    /** Reads the beginning of a response or an error. */
    static String text(HttpURLConnection response) throws IOException {
        InputStream body = response.getResponseCode() < 400 ? response.getInputStream() : response.getErrorStream();
        return body == null ? "" : new String(body.readNBytes(SMALL_RESPONSE_BYTES), StandardCharsets.UTF_8).strip();
    }

    /** Returns a field of a JSON object as text; empty if it is absent or null. */
    static String field(JsonObject object, String name) {
        return object.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    /** Unlike the newer HttpClient, HttpURLConnection has a timeout for each read of a streamed body. */
    <T> T send(Server current, String path, int timeoutMillis, ResponseReader<T> reader) {
        try {
            HttpURLConnection connection = open(current, path);
            connection.setReadTimeout(timeoutMillis);
            boolean reusable = false;
            try {
                T result = reader.read(connection);
                if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
                    connection.getInputStream().close();
                    reusable = true;
                }
                return result;
            } finally {
                if (!reusable) {
                    connection.disconnect();
                }
            }
        } catch (IOException | JsonParseException | IllegalStateException | NumberFormatException e) {
            throw current.unavailable(e);
        }
    }

    private HttpURLConnection open(Server current, String path) throws IOException {
        TlsFiles tls = current.tls();
        URL url = URI.create((tls == null ? "http://" : "https://") + current.address() + path)
                .toURL();
        HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            // A socket factory resumes its sessions, and those keep the old certificate.
            TlsFiles now = tls.snapshot();
            if (sockets == null || now != socketFiles) {
                socketFiles = now;
                sockets = now.context().getSocketFactory();
            }
            secure.setSSLSocketFactory(sockets);
            if (!current.tlsName().equals(current.address().host())) {
                secure.setHostnameVerifier(
                        (host, session) -> OkHostnameVerifier.INSTANCE.verify(current.tlsName(), session));
            }
        }
        // A redirect would take the token to another host.
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(current.timeoutMillis());
        return connection;
    }
}
