package dev.store.server.service.backup;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.google.common.hash.Hashing;
import dev.store.server.settings.BackupSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A {@link Target} in an S3-compatible bucket, with path-style URLs. It contacts only its endpoint, and discovers no credentials. */
final class S3Target implements Target {

    private static final Pattern ERROR_CODE = Pattern.compile("<Code>(\\w{1,80})</Code>");
    private static final int MAX_PAGES = 10_000;

    private final BackupSettings.S3 settings;
    private final S3Transport transport;
    private final String bucketUrl;
    private final String prefix;

    /** Returns the interface, so that the JVM loads the S3 classes only when this is called. */
    static Target open(BackupSettings settings) {
        return new S3Target(settings.target(), settings.s3());
    }

    private S3Target(String target, BackupSettings.S3 settings) {
        String[] bucketAndPrefix = withSlash(target).substring("s3://".length()).split("/", 2);
        String endpoint = settings.endpoint().isEmpty()
                ? "https://s3." + settings.region() + ".amazonaws.com"
                : settings.endpoint();
        this.settings = settings;
        this.transport = new S3Transport(settings.caFile());
        // The signature covers the Host header, from which Java omits a default port.
        this.bucketUrl =
                withSlash(endpoint).replaceFirst("^(https:.*):443/$|^(http:.*):80/$", "$1$2/") + bucketAndPrefix[0];
        this.prefix = bucketAndPrefix[1];
    }

    private static String withSlash(String url) {
        return url.endsWith("/") ? url : url + "/";
    }

    @Override
    @SuppressWarnings("deprecation") // MD5 is the checksum that buckets with Object Lock require
    public void put(String path, byte[] content) throws IOException {
        String md5 = Base64.getEncoder()
                .encodeToString(Hashing.md5().hashBytes(content).asBytes());
        if (send(
                        "write to",
                        object(path)
                                .method(HttpMethod.PUT)
                                .header("Content-MD5", md5)
                                .requestBody(content))
                == null) {
            throw new IOException("cannot write to " + bucketUrl + ": NoSuchKey");
        }
    }

    @Override
    public byte @Nullable [] get(String path) throws IOException {
        return send("read from", object(path));
    }

    @Override
    public void delete(String path) throws IOException {
        var unused = send("delete from", object(path).method(HttpMethod.DELETE));
    }

    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        String parent = prefix + directory;
        String token = "";
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            XmlElement page = page(parent, token);
            for (XmlElement object : page.childrenWithName("Contents")) {
                visitor.accept(
                        object.content("Key").substring(parent.length()), Long.parseLong(object.content("Size")));
            }
            for (XmlElement child : page.childrenWithName("CommonPrefixes")) {
                visitor.accept(child.content("Prefix").substring(parent.length()), 0);
            }
            if (!page.content("IsTruncated").equals("true")) {
                return;
            }
            token = page.content("NextContinuationToken");
        }
        throw new IOException("cannot list " + bucketUrl + ": more than " + MAX_PAGES + " pages");
    }

    private XmlElement page(String parent, String token) throws IOException {
        Request request = request(bucketUrl).query("list-type", "2").query("delimiter", "/");
        request = parent.isEmpty() ? request : request.query("prefix", parent);
        byte[] body = send("list", token.isEmpty() ? request : request.query("continuation-token", token));
        String text = body == null ? "" : new String(body, StandardCharsets.UTF_8);
        if (!text.contains("<ListBucketResult")) {
            throw new IOException(bucketUrl + " did not respond like an S3 server; check backup.s3-endpoint");
        }
        return XmlElement.parse(text);
    }

    private Request object(String path) throws IOException {
        return request(bucketUrl + "/" + prefix + path);
    }

    private Request request(String url) throws IOException {
        return Client.s3()
                .region(settings.region())
                .credentials(S3Credentials.read(settings.credentialsFile().orElseThrow()))
                .httpClient(transport)
                .retryMaxAttempts(3)
                .build()
                .url(url);
    }

    /** Returns the response's body; null if the object does not exist. */
    private byte @Nullable [] send(String action, Request request) throws IOException {
        String failed = "cannot " + action + " " + bucketUrl + ": ";
        int status;
        byte[] body;
        try (ResponseInputStream response = request.responseInputStream()) {
            status = response.statusCode();
            body = response.readAllBytes();
        } catch (RuntimeException e) {
            throw new IOException(
                    failed + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
        if (status / 100 == 2) {
            return body;
        }
        // Only the code is shown, because the rest of an error can quote the access key and the signature.
        Matcher error = ERROR_CODE.matcher(new String(body, StandardCharsets.UTF_8));
        String code = error.find() ? error.group(1) : "";
        if (code.equals("NoSuchKey")) {
            return null;
        }
        throw new IOException(failed + ("status " + status + " " + code).strip() + advice(code));
    }

    private static String advice(String code) {
        return switch (code) {
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken" -> "; check backup.s3-credentials-file";
            case "AccessDenied" -> "; the credentials need permission to list, read, write and delete";
            case "PermanentRedirect", "AuthorizationHeaderMalformed" -> "; check backup.s3-region";
            case "NoSuchBucket" -> "; create the bucket, or correct backup.target";
            case "" -> "; check backup.s3-endpoint";
            default -> "";
        };
    }
}
