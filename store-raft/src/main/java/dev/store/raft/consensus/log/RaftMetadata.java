package dev.store.raft.consensus.log;

import dev.store.raft.consensus.datadir.RaftIds;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/** Reads the files that Ratis keeps beside the log, while Ratis is not running. */
public final class RaftMetadata {
    private RaftMetadata() {}

    /** The member's current term; -1 if its file is missing or damaged. */
    static long term(Path logDirectory) throws IOException {
        try (Reader in = Files.newBufferedReader(logDirectory.resolve("raft-meta"))) {
            Properties fields = new Properties();
            fields.load(in);
            return fields.containsKey("votedFor") ? Long.parseLong(fields.getProperty("term", "")) : -1;
        } catch (NoSuchFileException | CharacterCodingException | IllegalArgumentException e) {
            return -1;
        }
    }

    /** The client endpoints of the voters in the last applied configuration, by name; empty if it is unreadable. */
    public static Map<String, String> voters(Path logDirectory) {
        try (InputStream in = Files.newInputStream(logDirectory.resolve("raft-meta.conf"))) {
            Map<String, String> voters = new TreeMap<>();
            for (RaftPeerProto peer :
                    LogEntryProto.parseFrom(in).getConfigurationEntry().getPeersList()) {
                voters.put(RaftIds.name(peer.getId().toStringUtf8()), peer.getClientAddress());
            }
            return voters;
        } catch (IOException e) {
            return Map.of();
        }
    }
}
