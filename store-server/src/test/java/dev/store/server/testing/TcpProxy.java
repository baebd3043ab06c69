package dev.store.server.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy to another local port, like the port mapping of a router or container host. It can hang, so that the
 * target looks like a frozen machine whose connections stay open.
 */
public final class TcpProxy implements AutoCloseable {
    private final ServerSocket entrance;
    private final int target;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private boolean hangs;

    private TcpProxy(ServerSocket entrance, int target) {
        this.entrance = entrance;
        this.target = target;
    }

    public static TcpProxy to(int target) throws IOException {
        TcpProxy proxy = new TcpProxy(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), target);
        run("accept", proxy::accept);
        return proxy;
    }

    int port() {
        return entrance.getLocalPort();
    }

    public String endpoint() {
        return "127.0.0.1:" + port();
    }

    /** Blocks or unblocks all traffic. */
    public synchronized void hang(boolean now) {
        hangs = now;
        notifyAll();
    }

    /** Closes all current connections. New ones are accepted immediately. */
    public void drop() {
        open.forEach(TcpProxy::close);
    }

    private synchronized void pass() throws IOException {
        while (hangs) {
            try {
                wait();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
    }

    private void accept() {
        while (!entrance.isClosed()) {
            try {
                connect(entrance.accept());
            } catch (IOException e) {
                // The listening socket was closed.
            }
        }
    }

    private void connect(Socket outside) {
        open.add(outside);
        try {
            Socket inside = new Socket(InetAddress.getLoopbackAddress(), target);
            open.add(inside);
            run("in", () -> copy(outside, inside));
            run("out", () -> copy(inside, outside));
        } catch (IOException e) {
            // The target is not listening yet.
            close(outside);
            open.remove(outside);
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[1 << 14];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                pass();
                out.write(buffer, 0, n);
            }
        } catch (IOException e) {
            // One side has closed, so close the other too.
        } finally {
            close(from);
            close(to);
            open.remove(from);
            open.remove(to);
        }
    }

    @Override
    public void close() {
        try {
            entrance.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        open.forEach(TcpProxy::close);
        hang(false);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is no longer needed anyway.
        }
    }

    private static void run(String what, Runnable task) {
        Thread thread = new Thread(task, "forwarder-" + what);
        thread.setDaemon(true);
        thread.start();
    }
}
