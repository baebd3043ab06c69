package dev.store.server.core.tls;

import com.google.protobuf.ByteString;
import dev.store.api.files.FileAccess;
import dev.store.server.settings.TlsSettings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Certificates with their keys that this node hands to others. They are in a folder, as {@code store cert} writes them: {@code
 * NAME.pem} with {@code NAME-key.pem}, and {@code ca.pem} with the authorities. It is looked at while the node runs; files that
 * cannot be used leave those in use that were before.
 */
public final class HandedCertificates implements AutoCloseable {
    /** More would take too much memory, and too long to read. */
    static final int MOST = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(HandedCertificates.class);
    private static final String SETTING = "tls.proxy-certificates";
    private static final String CA = "ca";
    private static final String CERTIFICATE = ".pem";
    private static final String KEY = "-key.pem";
    private static final int LOOK_SECONDS = 2;

    private final Path folder;
    private final MemberNames members;
    private final Clock clock;
    private final ScheduledExecutorService looking;
    private volatile State state = new State(Map.of(), null, List.of());

    /** Files of one name, which fit each other. Says nothing of what they hold when it is printed. */
    public static final class Pair {
        private final CredentialFile certificate;
        private final CredentialFile key;

        private Pair(CredentialFile certificate, CredentialFile key) {
            this.certificate = certificate;
            this.key = key;
        }

        /** PEM: the certificate, and those between it and its authority. */
        public ByteString certificate() {
            return ByteString.copyFrom(certificate.bytes());
        }

        /** PEM: its private key. Nobody but whom the certificate names may see it. */
        public ByteString key() {
            return ByteString.copyFrom(key.bytes());
        }

        private boolean sameAs(@Nullable Pair other) {
            return other != null && certificate.sameAs(other.certificate) && key.sameAs(other.key);
        }
    }

    private record State(Map<String, Pair> pairs, @Nullable CredentialFile authorities, List<String> problems) {}

    private HandedCertificates(Path folder, String memberName, Clock clock) {
        this.folder = folder;
        this.members = new MemberNames(memberName);
        this.clock = clock;
        // A thread of its own: the folder may be on a network that hangs.
        this.looking = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("store-handed", true));
    }

    /**
     * Reads the folder of a node.
     *
     * @return null if its settings name none
     * @throws TlsException if it cannot be read
     */
    public static @Nullable HandedCertificates open(TlsSettings settings) {
        if (settings.proxyCertificates().isEmpty()) {
            return null;
        }
        HandedCertificates handed =
                new HandedCertificates(settings.proxyCertificates().get(), settings.memberName(), Clock.systemUTC());
        handed.state = handed.read();
        handed.state.problems.forEach(LOG::warn);
        return handed;
    }

    /** Has somebody told, on a thread of its own, whenever files were taken over. */
    public void follow(Runnable changed) {
        var unused = looking.scheduleWithFixedDelay(
                () -> {
                    try {
                        if (look()) {
                            changed.run();
                        }
                    } catch (RuntimeException e) {
                        LOG.error("certificates of proxies cannot be looked at", e);
                    }
                },
                LOOK_SECONDS,
                LOOK_SECONDS,
                TimeUnit.SECONDS);
    }

    /** The certificate of that name; null if there is none. */
    public @Nullable Pair of(String name) {
        return state.pairs.get(name);
    }

    /** PEM: those who vouch for others; empty if there is no such file. */
    public ByteString authorities() {
        CredentialFile file = state.authorities;
        return file == null ? ByteString.EMPTY : ByteString.copyFrom(file.bytes());
    }

    /** What is wrong with the files, for people. */
    public List<String> problems() {
        return state.problems;
    }

    /** Takes over files that have changed, and says whether there were any. */
    boolean look() {
        State before = state;
        State now;
        try {
            now = read();
        } catch (TlsException e) {
            now = new State(before.pairs, before.authorities, List.of(String.valueOf(e.getMessage())));
        }
        state = now;
        List<String> known = before.problems;
        now.problems.stream().filter(problem -> !known.contains(problem)).forEach(LOG::warn);
        CredentialFile authorities = now.authorities;
        boolean same = authorities == null
                ? before.authorities == null
                : before.authorities != null && authorities.sameAs(before.authorities);
        return !same
                || !now.pairs.keySet().equals(before.pairs.keySet())
                || now.pairs.entrySet().stream()
                        .anyMatch(pair -> !pair.getValue().sameAs(before.pairs.get(pair.getKey())));
    }

    private State read() {
        Map<String, Pair> pairs = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        CredentialFile authorities = state.authorities;
        for (String name : names()) {
            try {
                CredentialFile certificate = CredentialFile.read(SETTING, folder.resolve(name + CERTIFICATE));
                if (name.equals(CA)) {
                    var unused = certificate.certificates();
                    authorities = certificate;
                } else {
                    pairs.put(name, pair(name, certificate));
                }
            } catch (TlsException e) {
                problems.add(String.valueOf(e.getMessage()));
                Pair old = state.pairs.get(name);
                if (old != null) {
                    pairs.put(name, old);
                }
            }
        }
        if (authorities == null) {
            problems.add(SETTING + ": " + folder + ": has no ca.pem (expected: the authorities that proxies believe)");
        }
        return new State(pairs, authorities, List.copyOf(problems));
    }

    private Pair pair(String name, CredentialFile certificate) {
        Pair read = new Pair(certificate, CredentialFile.read(SETTING, folder.resolve(name + KEY)));
        if (read.sameAs(state.pairs.get(name))) {
            return read;
        }
        X509Certificate own = certificate.certificates().get(0);
        if (members.fit(own)) {
            throw certificate.wrong("is that of a member", "one that lets nobody into the cluster");
        }
        if (clock.instant().isAfter(own.getNotAfter().toInstant())) {
            throw certificate.wrong("has expired at " + own.getNotAfter().toInstant(), "a renewed one");
        }
        var unused = read.key.key(own, certificate.toString());
        return read;
    }

    /** Names of all certificates. Nothing that somebody calls himself ever becomes a path. */
    private List<String> names() {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + CERTIFICATE)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (!name.endsWith(KEY)) {
                    names.add(name.substring(0, name.length() - CERTIFICATE.length()));
                }
            }
        } catch (IOException e) {
            throw new TlsException(SETTING + ": " + folder + ": cannot be read: " + FileAccess.readFailure(e)
                    + " (expected: a folder with certificates)");
        }
        if (names.size() > MOST) {
            throw new TlsException(SETTING + ": " + folder + ": holds " + names.size()
                    + " certificates (expected: at most " + MOST + ")");
        }
        return names;
    }

    @Override
    public void close() {
        looking.shutdownNow();
    }
}
