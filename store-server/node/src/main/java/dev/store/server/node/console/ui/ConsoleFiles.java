package dev.store.server.node.console.ui;

import com.google.common.hash.Hashing;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.kernel.collections.BoundedMap;
import dev.store.server.kernel.http.ApiErrors;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.PermissionChecks;
import dev.store.server.kernel.http.Routes;
import dev.store.server.kernel.settings.ServerSettings;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console's files from the class path. Browsers revalidate each file by its ETag, so they never combine
 * modules of two versions after an upgrade. Redirects are relative, because a reverse proxy may add a path prefix.
 */
public final class ConsoleFiles implements HttpService {
    private static final String PREFIX = "/ui/";
    private static final String INDEX = "index.html";
    private static final String SETTINGS_MARK = "<!-- The node inserts its settings here. -->";
    private static final String RESOURCES = "/dev/store/server/node/console/web/";

    /** No segment begins with a dot, so a path cannot leave the directory. */
    private static final Pattern FILE = Pattern.compile("(?:[\\w@-][\\w@.-]*+/){0,16}[\\w@-][\\w@.-]*\\.(\\w+)");

    private static final Pattern ACCEPTS_GZIP = Pattern.compile("\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");
    private static final int MAX_COMPRESSED_FILES = 1_000;
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "mjs", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "map", "application/json",
            "svg", "image/svg+xml",
            "png", "image/png",
            "ico", "image/x-icon",
            "woff2", "font/woff2");

    /** The compressed files by ETag, which is a hash of the content, so an entry is never stale. Guarded by itself. */
    private final Map<String, byte[]> compressed = BoundedMap.lru(MAX_COMPRESSED_FILES);

    /** The settings that the console shows, as HTML. A cluster's name has no character that needs escaping. */
    private final String settingTags;

    private ConsoleFiles(ServerSettings settings) {
        settingTags = meta("cluster.name", settings.cluster().name())
                + meta("history.keep-time", settings.history().keepTime().toMillis())
                + meta("history.keep-revisions", settings.history().keepRevisions());
    }

    private static String meta(String name, Object value) {
        return "<meta name=\"" + name + "\" content=\"" + value + "\" />";
    }

    /** Adds the routes of the console. */
    public static void addTo(Routes routes, ServerSettings settings) {
        routes.addBelow(PREFIX, "console", new ConsoleFiles(settings))
                .skipLogin(path -> path.equals("/") || path.startsWith(PREFIX))
                .allowOwnPages(PREFIX)
                .redirectBrowsers("/", "ui/")
                .redirect("/ui", "ui/");
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        PermissionChecks.declarePublic(context);
        if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
            return ApiErrors.notAllowed(context, "GET, HEAD");
        }
        String path = context.path().substring(PREFIX.length());
        return HttpResponse.of(CompletableFuture.supplyAsync(
                () -> respond(context, request.headers(), path.isEmpty() ? INDEX : path),
                context.blockingTaskExecutor()));
    }

    private HttpResponse respond(ServiceRequestContext context, RequestHeaders request, String path) {
        Matcher name = FILE.matcher(path);
        String type = name.matches() ? TYPES.get(name.group(1)) : null;
        byte[] content = type == null ? null : read(path);
        if (type == null || content == null) {
            return HttpErrors.response(
                    Status.Code.NOT_FOUND, "path: " + context.path() + " (expected: a file of the console)");
        }
        String page = "";
        if (path.equals(INDEX)) {
            page = new String(content, StandardCharsets.UTF_8).replace(SETTINGS_MARK, settingTags);
            content = page.getBytes(StandardCharsets.UTF_8);
        }
        SecurityHeaders.set(context, page);
        String tag = "\"" + Hashing.murmur3_128().hashBytes(content) + "\"";
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK)
                // The tag is weak, because it is the same for both encodings.
                .set(HttpHeaderNames.ETAG, "W/" + tag)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-cache")
                .set(HttpHeaderNames.VARY, "accept-encoding");
        if (request.get(HttpHeaderNames.IF_NONE_MATCH, "").contains(tag)) {
            return HttpResponse.of(headers.status(HttpStatus.NOT_MODIFIED).build());
        }
        if (ACCEPTS_GZIP
                .matcher(request.get(HttpHeaderNames.ACCEPT_ENCODING, ""))
                .find()) {
            headers.set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
            synchronized (compressed) {
                byte[] plain = content;
                content = compressed.computeIfAbsent(tag, absent -> gzip(plain));
            }
        }
        return LargeHttpResponses.send(
                context, headers.set(HttpHeaderNames.CONTENT_TYPE, type).build(), HttpData.wrap(content));
    }

    private static byte @Nullable [] read(String path) {
        try (InputStream file = ConsoleFiles.class.getResourceAsStream(RESOURCES + path)) {
            return file == null ? null : file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] gzip(byte[] content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
