package dev.store.server.discovery.directory;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates and normalizes the address of a service instance. Envoy and gRPC reject a whole xDS update if it has one IP
 * address in a spelling that {@code inet_pton} does not accept, so proxies are only sent canonical addresses.
 */
public final class HostAddress {
    private static final Pattern DOTTED = Pattern.compile("[0-9]+(\\.[0-9]+){3}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]+");

    /** Leading zeros before a single digit below 8, where the decimal and the octal reading agree. */
    private static final Pattern HARMLESS_ZEROS = Pattern.compile("(?<![0-9])0+([0-7])(?![0-9])");

    private static final Pattern LEADING_ZERO = Pattern.compile("(?<![0-9])0[0-9]");

    private HostAddress() {}

    /**
     * The canonical form (RFC 5952) of an IP address. Brackets and a zone are dropped, and an IPv4-mapped address
     * becomes IPv4.
     *
     * @return null if the string is not an IP address, if it is ambiguous ({@code 010.0.0.1}), or if it needs its zone
     */
    public static @Nullable String canonicalIp(String address) {
        if (address.indexOf(':') < 0) {
            return DOTTED.matcher(address).matches() ? canonicalIpv4(address) : null;
        }
        boolean brackets = address.startsWith("[") && address.endsWith("]");
        String bare = brackets ? address.substring(1, address.length() - 1) : address;
        int zone = bare.indexOf('%');
        InetAddress parsed = NetUtil.createInetAddressFromIpAddressString(zone < 0 ? bare : bare.substring(0, zone));
        return parsed == null || (zone >= 0 && parsed.isLinkLocalAddress()) ? null : NetUtil.toAddressString(parsed);
    }

    private static @Nullable String canonicalIpv4(String dotted) {
        String plain = HARMLESS_ZEROS.matcher(dotted).replaceAll("$1");
        return NetUtil.isValidIpV4Address(plain) && !LEADING_ZERO.matcher(plain).find() ? plain : null;
    }

    /** Whether the address is a host name that can be looked up. */
    public static boolean isName(String address) {
        return NAME.matcher(address).matches() && !DOTTED.matcher(address).matches();
    }

    /** Whether a proxy can be given the address, after canonicalization or a lookup. */
    public static boolean isUsable(String address) {
        return isName(address) || canonicalIp(address) != null;
    }
}
