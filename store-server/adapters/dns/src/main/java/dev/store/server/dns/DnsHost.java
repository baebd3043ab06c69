package dev.store.server.dns;

import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** The address of an instance or node: an IP address, or a host name. */
final class DnsHost {
    private static final int IPV4_DIGITS = 8;
    private static final int IPV6_DIGITS = 32;
    private static final int MAX_NAME_CHARACTERS = 253;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*\\.?");

    private final @Nullable InetAddress address;
    private final String text;

    private DnsHost(@Nullable InetAddress address, String text) {
        this.address = address;
        this.text = text;
    }

    static DnsHost of(InetAddress address) {
        return new DnsHost(address, "");
    }

    /** Parses a registered address; null if DNS cannot express it. */
    static @Nullable DnsHost at(String text) {
        InetAddress address = parseAddress(text);
        if (address != null) {
            return of(address);
        }
        return isName(text) ? new DnsHost(null, text) : null;
    }

    /** Parses an IP address; null if the text is not one. */
    static @Nullable InetAddress parseAddress(String text) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(text);
        return address == null ? null : address(address);
    }

    static boolean isName(String text) {
        return text.length() <= MAX_NAME_CHARACTERS && NAME.matcher(text).matches();
    }

    /** Parses an IP address in hexadecimal digits; null if it is invalid. */
    static @Nullable DnsHost ofDigits(String digits) {
        boolean valid = (digits.length() == IPV4_DIGITS || digits.length() == IPV6_DIGITS)
                && digits.chars().allMatch(HexFormat::isHexDigit);
        return valid ? of(address(HexFormat.of().parseHex(digits))) : null;
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }

    /** The name of some labels below an origin; null if it is invalid or too long. */
    static @Nullable Name name(String labels, Name origin) {
        try {
            return isName(labels) ? Name.fromString(labels, origin) : null;
        } catch (TextParseException e) {
            return null;
        }
    }

    boolean isAddress() {
        return address != null;
    }

    /** The host name, or for an IP address the name below {@code origin} that spells it. */
    Name name(Name origin) {
        Name name = address == null
                ? name(text, Name.root)
                : name(HexFormat.of().formatHex(address.getAddress()) + ".addr", origin);
        if (name == null) {
            throw new IllegalStateException("the host name was validated before: " + text);
        }
        return name;
    }

    /** The A or AAAA record; null for a host name, and if the type is that of the other address family. */
    @Nullable
    Record record(Name name, int type, long ttl) {
        if (address == null) {
            return null;
        }
        boolean ipv4 = address instanceof Inet4Address;
        if (type != Type.ANY && type != (ipv4 ? Type.A : Type.AAAA)) {
            return null;
        }
        return ipv4 ? new ARecord(name, DClass.IN, ttl, address) : new AAAARecord(name, DClass.IN, ttl, address);
    }

    /** The CNAME record that points to this host name. */
    Record alias(Name name, long ttl) {
        return new CNAMERecord(name, DClass.IN, ttl, name(Name.root));
    }
}
