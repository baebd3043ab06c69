package dev.store.server.kernel.http;

import com.google.common.base.Suppliers;
import com.google.common.collect.AbstractIterator;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** The body of a response that can be sent many times. A long one is held only in compressed form. Thread-safe. */
public final class EncodedBody {

    /** The headers of a response with a {@linkplain #compressed compressed} body. */
    public static final Map<String, String> GZIP_HEADERS =
            Map.of("content-encoding", "gzip", "vary", "accept-encoding");
    /** A shorter body fits into one packet anyway. */
    private static final int MIN_COMPRESSED_BYTES = 1_400;

    /** Bounds the time of a build. Lists shrink to about a twentieth. */
    private static final int MAX_RATIO = 32;

    private static final int CHUNK_BYTES = 256 << 10;

    /** The coding in an Accept-Encoding header, unless its quality is 0 (RFC 9110, section 12.5.3). */
    private static final Pattern GZIP = Pattern.compile("(?i)(^|[ ,])gzip *(,|$|; *q=(1|0\\.0*[1-9]))");

    /** Null for a long body. */
    private final @Nullable HttpData plain;

    private final Supplier<byte[]> gzip;

    private EncodedBody(@Nullable HttpData plain, Supplier<byte[]> gzip) {
        this.plain = plain;
        this.gzip = gzip;
    }

    /** Null if the body would hold more than this many bytes. */
    static @Nullable EncodedBody of(Iterator<HttpData> chunks, long maxBytes) {
        ListBody start = ListBody.of(chunks, maxBytes);
        if (start.rest() == null) {
            HttpData whole = start.head();
            return new EncodedBody(
                    whole,
                    Suppliers.memoize(() ->
                            Objects.requireNonNull(compress(whole, Collections.emptyIterator(), Integer.MAX_VALUE)))
                            ::get);
        }
        byte[] compressed = compress(start.head(), chunks, maxBytes);
        return compressed == null ? null : new EncodedBody(null, () -> compressed);
    }

    private static byte @Nullable [] compress(HttpData head, Iterator<HttpData> rest, long maxBytes) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (FastGzip out = new FastGzip(compressed)) {
            out.write(head.array());
            for (long bytes = head.length(); rest.hasNext(); ) {
                byte[] chunk = rest.next().array();
                out.write(chunk);
                bytes += chunk.length;
                if (compressed.size() > maxBytes || bytes > MAX_RATIO * maxBytes) {
                    return null;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(ByteArrayOutputStream out) throws IOException {
            super(out, 8 << 10);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /** Its memory, with an allowance for a compressed form that is made later. */
    int sizeBytes() {
        return plain == null ? gzip.get().length : plain.length() + plain.length() / 4;
    }

    /** The uncompressed body for one request, inside {@link LargeHttpResponses#gather}. */
    public ListBody plain(ServiceRequestContext request) {
        if (plain != null) {
            LargeHttpResponses.need(request, plain.length());
            return new ListBody(plain, null);
        }
        LargeHttpResponses.need(request, CHUNK_BYTES);
        ListBody.retain(request, gzip.get().length);
        return ListBody.of(new Inflation(gzip.get()), CHUNK_BYTES);
    }

    /** The body in gzip for one request, inside {@link LargeHttpResponses#gather}; null if it is short, or the client does not accept that. */
    public @Nullable HttpData compressed(ServiceRequestContext request) {
        if (!acceptsGzip(request) || (plain != null && plain.length() < MIN_COMPRESSED_BYTES)) {
            return null;
        }
        byte[] compressed = gzip.get();
        LargeHttpResponses.need(request, compressed.length);
        return HttpData.wrap(compressed);
    }

    /** Builds a response with status 200, inside {@link LargeHttpResponses#gather}. It is compressed if the client accepts that. */
    public HttpResponse send(ServiceRequestContext request, MediaType type) {
        HttpData compressed = compressed(request);
        if (compressed == null) {
            return plain(request).send(request, type);
        }
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK).contentType(type);
        GZIP_HEADERS.forEach(headers::set);
        return LargeHttpResponses.send(request, headers.build(), compressed);
    }

    private static boolean acceptsGzip(ServiceRequestContext request) {
        return GZIP.matcher(request.request().headers().get(HttpHeaderNames.ACCEPT_ENCODING, ""))
                .find();
    }

    /** The stream's native memory is freed at its end, or by the collector if the client leaves before that. */
    private static final class Inflation extends AbstractIterator<HttpData> {
        private final GZIPInputStream in;

        Inflation(byte[] compressed) {
            try {
                in = new GZIPInputStream(new ByteArrayInputStream(compressed), 8 << 10);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected @Nullable HttpData computeNext() {
            try {
                byte[] chunk = new byte[CHUNK_BYTES];
                int length = in.readNBytes(chunk, 0, CHUNK_BYTES);
                if (length > 0) {
                    return HttpData.wrap(chunk, 0, length);
                }
                in.close();
                return endOfData();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
