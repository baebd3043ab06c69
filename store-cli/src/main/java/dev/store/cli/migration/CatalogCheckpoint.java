package dev.store.cli.migration;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * The catalog entries that migrations have written to one namespace. It is stored beside the {@link Checkpoint} of the keys. Other
 * clients register in the same catalog, so it lists the entries of each node instead of one sum.
 *
 * @param address the source that was read last
 * @param index the source's index at that time
 * @param peak the highest number of services since the operator last allowed deletions
 */
record CatalogCheckpoint(String address, long index, int peak, SortedMap<String, Copy> nodes) {
    static final CatalogCheckpoint NONE = new CatalogCheckpoint("", 0, 0, Collections.emptySortedMap());

    /** The index after a run has seen the source go back. No later write of the source reaches it. */
    static final long ROLLED_BACK = Long.MAX_VALUE;

    private static final int FORMAT = 1;

    /**
     * The hashes of one node's entries.
     *
     * @param createIndex the node's index in the source, which tells that cluster from others
     * @param inDoubt the entries that an unfinished run adds or removes
     */
    record Copy(long createIndex, Set<Long> certain, Set<Long> inDoubt) {
        /** Matches each state on the way from one node to the other. */
        static Copy between(CatalogNode before, CatalogNode after) {
            if (before.isSpelledDifferentlyIn(after)) {
                // Such a node is removed and registered again.
                return new Copy(after.createIndex(), Set.of(), Sets.union(before.hashes(), after.hashes()));
            }
            return new Copy(
                    after.createIndex(),
                    Sets.intersection(before.hashes(), after.hashes()),
                    Sets.symmetricDifference(before.hashes(), after.hashes()));
        }

        boolean matches(CatalogNode node) {
            Set<Long> hashes = node.hashes();
            return hashes.containsAll(certain) && Sets.union(certain, inDoubt).containsAll(hashes);
        }
    }

    static CatalogCheckpoint parse(ByteString value) throws IOException {
        CodedInputStream in = value.newCodedInput();
        if (in.readInt32() != FORMAT) {
            throw new IOException("unknown format");
        }
        CatalogCheckpoint checkpoint =
                new CatalogCheckpoint(in.readString(), in.readInt64(), in.readInt32(), CatalogNode.newMap());
        while (!in.isAtEnd()) {
            checkpoint.nodes.put(in.readString(), new Copy(in.readInt64(), readHashes(in), readHashes(in)));
        }
        return checkpoint;
    }

    private static Set<Long> readHashes(CodedInputStream in) throws IOException {
        Set<Long> hashes = new HashSet<>();
        for (int left = in.readInt32(); left > 0; left--) {
            hashes.add(in.readFixed64());
        }
        return hashes;
    }

    ByteString serialize() {
        ByteString.Output value = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(value);
        try {
            out.writeInt32NoTag(FORMAT);
            out.writeStringNoTag(address);
            out.writeInt64NoTag(index);
            out.writeInt32NoTag(peak);
            for (Map.Entry<String, Copy> node : nodes.entrySet()) {
                out.writeStringNoTag(node.getKey());
                out.writeInt64NoTag(node.getValue().createIndex);
                writeHashes(out, node.getValue().certain);
                writeHashes(out, node.getValue().inDoubt);
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return value.toByteString();
    }

    private static void writeHashes(CodedOutputStream out, Set<Long> hashes) throws IOException {
        out.writeInt32NoTag(hashes.size());
        for (long hash : new TreeSet<>(hashes)) {
            out.writeFixed64NoTag(hash);
        }
    }
}
