package dev.store.raft.consensus.snapshot;

import dev.store.api.internal.Sha256;
import dev.store.raft.ReplicaException;
import dev.store.raft.storage.DamageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The manifest of a snapshot file. It is stored as lines of text, and the last line is a digest of the others.
 *
 * @param format the format version of the file
 * @param groupId the Raft group that the snapshot was taken from
 * @param term the term of the last entry that it includes
 * @param index the index of that entry
 * @param revision the revision of the state
 * @param files the state files that it contains
 */
record SnapshotManifest(int format, String groupId, long term, long index, long revision, List<Content> files) {
    /** The format that this version writes. A newer format is refused. */
    static final int FORMAT = 1;

    SnapshotManifest {
        files = List.copyOf(files);
    }

    /** One file of the state. */
    record Content(String path, long bytes, String sha256) {}

    byte[] encode() {
        StringBuilder text = new StringBuilder()
                .append("format=")
                .append(format)
                .append("\ngroup=")
                .append(groupId)
                .append("\nterm=")
                .append(term)
                .append("\nindex=")
                .append(index)
                .append("\nrevision=")
                .append(revision)
                .append('\n');
        for (Content file : files) {
            text.append("file=")
                    .append(file.sha256())
                    .append(' ')
                    .append(file.bytes())
                    .append(' ')
                    .append(file.path());
            text.append('\n');
        }
        String body = text.toString();
        return (body + "sha256=" + hex(sha256().digest(body.getBytes(StandardCharsets.UTF_8))) + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Parses a manifest.
     *
     * @throws DamageException if it is damaged
     * @throws ReplicaException if it is newer than this program
     */
    static SnapshotManifest decode(byte[] bytes) {
        try {
            return parse(bytes);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new DamageException("its manifest is malformed", e);
        }
    }

    private static SnapshotManifest parse(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int last = text.lastIndexOf("sha256=");
        if (last < 0
                || !text.substring(last + 7)
                        .strip()
                        .equals(hex(sha256().digest(text.substring(0, last).getBytes(StandardCharsets.UTF_8))))) {
            throw new DamageException("its manifest is damaged");
        }
        Map<String, String> fields = new LinkedHashMap<>();
        List<Content> files = new ArrayList<>();
        for (String line : text.substring(0, last).lines().toList()) {
            int equals = line.indexOf('=');
            String name = line.substring(0, equals);
            String value = line.substring(equals + 1);
            if (name.equals("file")) {
                String[] parts = value.split(" ", 3);
                files.add(new Content(parts[2], Long.parseLong(parts[1]), parts[0]));
            } else {
                fields.put(name, value);
            }
        }
        int format = Integer.parseInt(fields.getOrDefault("format", "0"));
        if (format > FORMAT) {
            throw new ReplicaException("snapshot: format " + format + " (expected: at most " + FORMAT
                    + "); it was written by a newer version");
        }
        return new SnapshotManifest(
                format,
                fields.getOrDefault("group", ""),
                Long.parseLong(fields.getOrDefault("term", "0")),
                Long.parseLong(fields.getOrDefault("index", "-1")),
                Long.parseLong(fields.getOrDefault("revision", "0")),
                files);
    }

    static MessageDigest sha256() {
        return Sha256.newDigest();
    }

    static String hex(byte[] digest) {
        return HexFormat.of().formatHex(digest);
    }

    /** Reads a stream to its end, and returns its SHA-256 in hex. */
    static String sha256(InputStream in) throws IOException {
        MessageDigest digest = sha256();
        byte[] buffer = new byte[1 << 16];
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
            digest.update(buffer, 0, n);
        }
        return hex(digest.digest());
    }
}
