package dev.store.cli.call;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens a TCP connection, trying each address of the host in turn. A name often has an unreachable IPv6 address and a
 * working IPv4 address, or the reverse.
 */
final class TcpDialer {
    private final Resolver resolver;

    /** Resolves a host name. The system resolver can block for a long time. */
    interface Resolver {
        InetAddress[] addresses(String host) throws IOException;
    }

    TcpDialer(Resolver resolver) {
        this.resolver = resolver;
    }

    /** Connects within the timeout, or throws the error of the last address tried. It begins with the address at {@code first}. */
    Socket connect(Endpoint endpoint, long timeoutMillis, int first) throws IOException {
        Deadline deadline = new Deadline(timeoutMillis);
        InetAddress[] addresses = lookUp(endpoint.host(), timeoutMillis);
        IOException last = new SocketTimeoutException();
        for (int i = 0; i < addresses.length && deadline.leftMillis() > 0; i++) {
            // Bypass proxies, so that the JVM's system properties cannot change where a command connects.
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.setTcpNoDelay(true);
                // Divide the remaining time, so that one unresponsive address cannot use all of it.
                long share = Math.max(1, deadline.leftMillis() / (addresses.length - i));
                socket.connect(
                        new InetSocketAddress(addresses[(first + i) % addresses.length], endpoint.port()), (int) share);
                return socket;
            } catch (IOException e) {
                socket.close();
                last = e;
            }
        }
        throw last;
    }

    private InetAddress[] lookUp(String host, long timeoutMillis) throws IOException {
        if (isAddress(host)) {
            return new InetAddress[] {InetAddress.getByName(host)};
        }
        FutureTask<InetAddress[]> task = new FutureTask<>(() -> resolver.addresses(host));
        Thread thread = new Thread(task, "store-lookup");
        thread.setDaemon(true);
        thread.start();
        try {
            return task.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new SocketTimeoutException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Returns whether the host is an IP literal, which needs no DNS lookup. */
    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }
}
