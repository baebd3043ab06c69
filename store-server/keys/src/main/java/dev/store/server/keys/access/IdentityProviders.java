package dev.store.server.keys.access;

import dev.store.raft.access.AccessTable;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ClientCertificate;
import dev.store.server.kernel.auth.Identity;
import dev.store.server.kernel.settings.IdentityProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authenticates the JWTs and X.509 SVIDs of all identity providers of a node. */
final class IdentityProviders implements Authorizer.Verifier {
    private final List<IdentityProvider> providers;
    private final Supplier<AccessTable> table;
    private final List<Issuer> issuers;
    private final IssuerTokens tokens;

    IdentityProviders(List<IdentityProvider> providers, Supplier<AccessTable> table) {
        this.providers = providers;
        this.table = table;
        this.issuers = providers.stream()
                .filter(provider -> provider.jwt().isPresent())
                .map(provider -> new Issuer(provider, fetchThread(), System::nanoTime, System::currentTimeMillis))
                .toList();
        this.tokens = new IssuerTokens(issuers, table, System::currentTimeMillis);
    }

    /** Each provider has its own thread, so that an unresponsive one does not delay the others. It exits when idle. */
    private static Executor fetchThread() {
        ThreadPoolExecutor thread = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory("store-issuer", true));
        thread.allowCoreThreadTimeOut(true);
        return thread;
    }

    /** Creates the clients of the providers at which people can sign in. */
    List<OidcClient> oidcClients() {
        return issuers.stream()
                .filter(issuer -> issuer.provider().client().isPresent())
                .map(issuer -> new OidcClient(issuer, tokens))
                .toList();
    }

    /** Starts the reloads of keys that are due. */
    void refreshKeys() {
        issuers.forEach(issuer -> issuer.keys().refresh());
    }

    /** The providers whose keys cannot be loaded, with the cause. */
    List<String> problems() {
        return issuers.stream()
                .flatMap(issuer -> issuer.keys().problem().stream())
                .toList();
    }

    @Override
    public @Nullable Identity verify(String token) {
        return tokens.verify(token);
    }

    @Override
    public @Nullable Identity verifyCertificate(ClientCertificate certificate) {
        String id = certificate.spiffeId();
        for (IdentityProvider provider : providers) {
            if (certificate.providers().contains(provider.name()) && provider.isInTrustDomain(id)) {
                return RoleMapping.identity(
                        provider, id, new Claims(Map.of("sub", id)), table.get(), certificate.expiresAtMs());
            }
        }
        return null;
    }
}
