import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.xds.XdsCredentialsProvider;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * Makes a Java application connect to Store with the certificates that its xDS bootstrap file names, which grpc-java ignores.
 * List the name of this class in META-INF/services/io.grpc.xds.XdsCredentialsProvider.
 */
public final class FileCredentials extends XdsCredentialsProvider {
    @Override
    protected ChannelCredentials newChannelCredentials(Map<String, ?> files) {
        TlsChannelCredentials.Builder made = TlsChannelCredentials.newBuilder();
        try {
            if (files != null && files.get("ca_certificate_file") instanceof String authorities) {
                made.trustManager(new File(authorities));
            }
            if (files != null && files.get("certificate_file") instanceof String certificate) {
                made.keyManager(new File(certificate), new File((String) files.get("private_key_file")));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return made.build();
    }

    @Override
    protected String getName() {
        return "tls";
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    /** Takes precedence over grpc-java's own provider of the same name. */
    @Override
    public int priority() {
        return 9;
    }
}
