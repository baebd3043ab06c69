package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.datadir.RaftIds;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** Reads and resets the files that Ratis keeps beside the log, while Ratis is not running. */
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

    /**
     * Deletes Ratis' record of the members that the previous start was given. Until it has applied a configuration, Ratis
     * refuses a start with other members (ServerState.initialize). But an operator may have corrected the list, and a
     * founder may have become a replacement.
     */
    public static void deleteInitialMembers(Path logDirectory) throws IOException {
        Files.deleteIfExists(logDirectory.resolve("raft-meta.bootstrap"));
    }

    /** Whether the file with the last applied configuration exists, but cannot be parsed. */
    static boolean isConfigurationDamaged(Path logDirectory) throws IOException {
        try (InputStream in = Files.newInputStream(logDirectory.resolve("raft-meta.conf"))) {
            var _ = LogEntryProto.parseFrom(in.readAllBytes());
            return false;
        } catch (NoSuchFileException e) {
            return false;
        } catch (InvalidProtocolBufferException e) {
            return true;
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
            return Collections.unmodifiableMap(voters);
        } catch (IOException e) {
            return Map.of();
        }
    }
}
