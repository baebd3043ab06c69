package dev.store.server.kernel.settings;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses in CIDR notation.
 *
 * @param network an address of the range
 * @param bits the prefix length
 */
public record AddressRange(InetAddress network, int bits) {
    /** The JDK accepts any number of leading zeros, and stored canary rules may have them. Netty's parser does not. */
    private static final Pattern LEADING_ZEROS = Pattern.compile("(?<![0-9a-fA-F])0+(?=[0-9a-fA-F])");

    private static final int IPV4_MAPPED_PREFIX_BITS = 96;

    /**
     * Parses {@code 10.0.0.0/8} or a single address. Host names are never resolved.
     *
     * @throws IllegalArgumentException with the expected form as its message
     */
    public static AddressRange parse(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        byte[] bytes = toBytes(LEADING_ZEROS.matcher(address).replaceAll(""));
        if (bytes == null) {
            throw new IllegalArgumentException("IP addresses, or ranges such as 10.0.0.0/8 and fd00::/8");
        }
        int maxBits = bytes.length * 8;
        int bits = maxBits;
        if (slash >= 0) {
            try {
                bits = Integer.parseInt(text.substring(slash + 1));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("a number of bits after '/'", e);
            }
        }
        if (bits < 0 || bits > maxBits) {
            throw new IllegalArgumentException("0 to " + maxBits + " bits after '/'");
        }
        try {
            InetAddress network = InetAddress.getByAddress(bytes);
            // The JDK turns an IPv4-mapped address such as ::ffff:10.0.0.1 into its IPv4 form.
            if (bits > 8 * network.getAddress().length) {
                bits = bits >= IPV4_MAPPED_PREFIX_BITS ? bits - IPV4_MAPPED_PREFIX_BITS : 32;
            }
            return new AddressRange(network, bits);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an IP address", e);
        }
    }

    /** Netty reads a dotted tail only in IPv4-mapped addresses, so the tail of an IPv6 address is converted to hexadecimal. */
    private static byte @Nullable [] toBytes(String address) {
        int tail = address.lastIndexOf(':') + 1;
        byte[] ipv4 = tail == 0 ? null : NetUtil.createByteArrayFromIpAddressString(address.substring(tail));
        return NetUtil.createByteArrayFromIpAddressString(
                ipv4 == null
                        ? address
                        : address.substring(0, tail)
                                + String.format("%02x%02x:%02x%02x", ipv4[0], ipv4[1], ipv4[2], ipv4[3]));
    }

    /** Whether the range contains an address. An IPv6 range contains no IPv4 address. */
    public boolean contains(InetAddress address) {
        return contains(address.getAddress());
    }

    /** Like {@link #contains(InetAddress)}, for the bytes of an address. */
    public boolean contains(byte[] address) {
        byte[] prefix = network.getAddress();
        if (prefix.length != address.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >>> (bit % 8);
            if ((prefix[bit / 8] & mask) != (address[bit / 8] & mask)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return network.getHostAddress() + "/" + bits;
    }
}
