package dev.store.server.kernel.http;

import com.linecorp.armeria.common.FlagsProvider;
import com.linecorp.armeria.common.util.TlsEngineType;

/** Armeria's global defaults for a node. Armeria finds this class as a service, so no system property has to be set. */
public final class ArmeriaFlags implements FlagsProvider {
    /** Above Armeria's own defaults, and below system properties. */
    @Override
    public int priority() {
        return 0;
    }

    /** Armeria would wait 3 s after the last response for the client to close, but some clients read until the server closes. */
    @Override
    public Long defaultHttp1ConnectionCloseDelayMillis() {
        return 0L;
    }

    /** Armeria never sees TLS, but would load BoringSSL to find out whether it is available. */
    @Override
    public TlsEngineType tlsEngineType() {
        return TlsEngineType.JDK;
    }

    /** Armeria reports the versions of the Netty modules as inconsistent although they match. */
    @Override
    public Boolean warnNettyVersions() {
        return false;
    }

    /**
     * The keys of this cache are whole requests with their headers and tokens, outside every memory budget. Paths name keys
     * and services, so they rarely repeat, and the lookup in the small route table is cheap.
     */
    @Override
    public String routeCacheSpec() {
        return "off";
    }

    /** This cache has the same keys. */
    @Override
    public String routeDecoratorCacheSpec() {
        return "off";
    }

    /** A request target can have many kilobytes, and this cache limits only their number. */
    @Override
    public String parsedPathCacheSpec() {
        return "maximumSize=64";
    }

    /** The same applies to header values. */
    @Override
    public String headerValueCacheSpec() {
        return "maximumSize=64";
    }
}
