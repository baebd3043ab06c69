package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import dev.store.api.internal.Sha256;
import java.util.HexFormat;

/**
 * An encoded xDS resource with its version, shared by all clients that see it the same way.
 *
 * @param inputs the inputs that it was built from, which show whether it is up to date
 * @param version a hash of the bytes, which is the same on all members
 */
public record VersionedResource(String name, Any resource, Inputs inputs, String version) {
    /** Starts a part of a version that carries state from one stream to the next. */
    public static final String SUFFIX = "~";

    private static final int VERSION_BYTES = 8;

    /**
     * The revisions of a resource's inputs; 0 for an input that does not exist.
     *
     * @param definer the revision of the policy that defines its subset
     * @param changes a counter for inputs without a revision, such as the addresses of hosts
     */
    public record Inputs(long service, long policy, long definer, long changes) {
        public static final Inputs NONE = new Inputs(0, 0, 0, 0);

        /** The newest of these revisions. */
        public long revision() {
            return Math.max(service, Math.max(policy, definer));
        }
    }

    static VersionedResource of(String name, Message resource, Inputs inputs) {
        Any any = Any.pack(resource);
        return new VersionedResource(name, any, inputs, version(any));
    }

    private static String version(Any any) {
        byte[] hash = Sha256.newDigest().digest(any.getValue().toByteArray());
        return HexFormat.of().formatHex(hash, 0, VERSION_BYTES);
    }

    /** This resource with the {@linkplain #SUFFIX suffix} of another version, if that has one. */
    public VersionedResource withSuffixOf(String other) {
        int start = other.indexOf(SUFFIX);
        return start < 0 ? this : new VersionedResource(name, resource, inputs, version + other.substring(start));
    }

    public int sizeBytes() {
        return resource.getSerializedSize();
    }
}
