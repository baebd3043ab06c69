package dev.store.server.compat.xds;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A resource as clients are sent it, shared by all that see it alike.
 *
 * @param origin by which it is known to be up to date
 * @param version stands for the bytes, the same at all members
 */
record Shape(String name, Any resource, Origin origin, String version) {
    private static final int VERSION_BYTES = 8;

    /**
     * Revisions of what a resource shows; 0 for what there is none of.
     *
     * @param definer of the policy that names its subset
     * @param changes rises with what has no revision, such as the addresses of hosts
     */
    record Origin(long service, long policy, long definer, long changes) {
        static final Origin NONE = new Origin(0, 0, 0, 0);

        /** The newest revision that is shown. */
        long revision() {
            return Math.max(service, Math.max(policy, definer));
        }
    }

    static Shape of(String name, Message resource, Origin origin) {
        Any any = Any.pack(resource);
        return new Shape(name, any, origin, version(any));
    }

    private static String version(Any any) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(any.getValue().toByteArray());
            return HexFormat.of().formatHex(hash, 0, VERSION_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-256", e);
        }
    }

    int sizeBytes() {
        return resource.getSerializedSize();
    }
}
