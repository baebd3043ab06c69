package dev.store.server.kernel.auth;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.AuthClaims;
import dev.store.raft.access.Credential;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Authenticates a token or a client certificate, and returns the caller's identity. Thread-safe. */
final class Authenticator {
    private final Supplier<AccessTable> table;
    private final LongSupplier clockMs;
    private final List<Authorizer.Verifier> verifiers = new CopyOnWriteArrayList<>();

    Authenticator(Supplier<AccessTable> table, LongSupplier clockMs) {
        this.table = table;
        this.clockMs = clockMs;
    }

    void add(Authorizer.Verifier verifier) {
        verifiers.add(verifier);
    }

    /** Fails with {@code UNAUTHENTICATED} if the token is not valid. */
    Identity token(String token) {
        Credential known = table.get().credentials().find(Authorizer.hash(token));
        if (known != null && table.get().credentials().isValid(known.id(), known.principal(), clockMs.getAsLong())) {
            return new Identity(known.principal(), known.id(), 0);
        }
        for (Authorizer.Verifier verifier : verifiers) {
            Identity identity = verifier.verify(token);
            if (identity != null) {
                return identity;
            }
        }
        throw new StoreException(
                ErrorCode.UNAUTHENTICATED,
                known == null
                        ? "the token is unknown (expected: a token that has not been revoked; log in again)"
                        : "the token has expired (expected: a valid token; log in again)");
    }

    /**
     * A certificate that names no identity leaves the caller anonymous, because a client may use it only to open the connection and
     * then log in. Fails with {@code UNAUTHENTICATED} if it names an identity and has expired.
     */
    Identity certificate(ClientCertificate certificate) {
        Identity identity = named(certificate);
        if (!identity.principal().isEmpty() && certificate.expiresAtMs() <= clockMs.getAsLong()) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "the client certificate " + certificate.description() + " expired at "
                            + Instant.ofEpochMilli(certificate.expiresAtMs())
                            + " (expected: a new connection with a renewed certificate)");
        }
        return identity;
    }

    private Identity named(ClientCertificate certificate) {
        for (Authorizer.Verifier verifier : verifiers) {
            Identity identity = verifier.verifyCertificate(certificate);
            if (identity != null) {
                return identity;
            }
        }
        AccessTable now = table.get();
        for (String name : certificate.userNames()) {
            if (now.users().containsKey(name)) {
                return new Identity(name, 0, certificate.expiresAtMs());
            }
        }
        String note = "the client certificate " + certificate.description()
                + " is valid, but it names neither a user nor an identity of a provider";
        return new Identity("", 0, new AuthClaims(List.of(), 0, note));
    }
}
